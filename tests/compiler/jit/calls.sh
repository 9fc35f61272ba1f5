# RUN
# CHECKS: 13
# LONG
# If LLVM is installed, long calls are JIT-compiled. Results, traps and new states must match the
# evaluator's. The sum of i % 7 for 0 <= i < n is n / 7 * 21, plus the incomplete last cycle.
set -u
. "$srcdir/tests/harness/native.sh"
cat >"$scratch/long.dol" <<'END'
module long @ 1.0.0

pub gene Even {
    has n: UInt64 where n % 2 == 0
}

pub fun rounds(n: UInt64) -> UInt64 {
    let mut sum = 0
    for i in 0..n { sum += i % 7 }
    sum
}

pub fun both(n: UInt64, text: String) -> (String, List<Even>) {
    (text + rounds(n).to_string(), [Even { n: rounds(n) }])
}

pub fun traps(n: UInt64) -> UInt64 {
    [rounds(n)][n]
}

pub fun violates(n: UInt64) -> Even {
    Even { n: rounds(n) + 1 }
}

pub fun endless() -> UInt64 {
    let mut n = 0
    loop {
        n = (n + 1) % 7
        if n > 7 { break }
    }
    n
}

pub system Counter {
    state total: UInt64

    provides new() -> Self { Counter { total: 0 } }

    fun add(n: UInt64) -> UInt64 {
        for i in 0..n { this.total += i % 7 }
        this.total + 1
    }
}

test "passes" {
    given n = 3_000_000
    when sum = rounds(n)
    then sum == 8_999_994
}

test "fails" {
    given n = 3_000_000
    when sum = rounds(n)
    then sum == n
}
END

expect() { # NAME WANTED ARGUMENT...: standard output of `dolc run`
    name=$1 wanted=$2
    shift 2
    got=$(dolc run "$scratch/long.dol" --call "$@" 2>"$scratch/err" | sed 's|"at":"[^"]*/|"at":"|')
    [ "$got" = "$wanted" ] && echo "ok $name" || echo "not ok $name: $got, not $wanted"
}
expect "a result" 8999994 long.rounds --args '[3000000]'
expect "a text and a list" '["ä\n8999994",[{"n":8999994}]]' long.both --args '[3000000, "ä\n"]'
expect "a trap" '{"trap":{"kind":"index_out_of_range","at":"long.dol:18:5","values":[3000000,1]}}' \
    long.traps --args '[3000000]'
grep -q 'in long.traps' "$scratch/err" && echo "ok its trace" || echo "not ok its trace"
expect "a violation" '{"trap":{"kind":"constraint","at":"long.dol:22:5","values":[],"violations":[{"gene":"long.Even","constraint":"n","path":"n","conjunct":"n % 2 == 0","values":["n = 8999995"]}]}}' \
    long.violates --args '[3000000]'
dolc run "$scratch/long.dol" --call long.endless --max-steps 5000000 2>/dev/null | grep -q '"step_limit"' &&
    echo "ok a loop without an end" || echo "not ok a loop without an end"
expect "a method" 8999995 long.Counter.add --args '[3000000]'
[ "$(cat "$scratch/err")" = '{"state":{"total":8999994}}' ] && echo "ok its state" ||
    { cat "$scratch/err"; echo "not ok its state"; }

cat >"$scratch/asks.dol" <<'END'
module asks @ 1.0.0

extern fun ask() -> UInt64

pub fun asked(n: UInt64) -> UInt64 {
    let first = ask()
    let mut sum = 0
    for i in 0..n { sum += i % 7 }
    first * 1_000_000_000 + sum
}

test "asks once" {
    given n = 3_000_000
    when sum = asked(n)
    then sum == 1_008_999_994
}
END
got=$(dolc run "$scratch/asks.dol" --call asks.asked --args '[3000000]' --host 'ask[]=[1]' 2>&1)
[ "$got" = 1008999994 ] && echo "ok the host is asked once" || echo "not ok the host is asked once: $got"
dolc test --written "$scratch/asks.dol" --host 'ask[]=[1]' >"$scratch/out" 2>&1 &&
    echo "ok a test asks once" || { cat "$scratch/out"; echo "not ok a test asks once"; }

dolc test --written "$scratch/long.dol" >"$scratch/out" 2>&1
grep -q 'compared: 8999994 with 3000000' "$scratch/out" && grep -q '1 passed, 1 failed' "$scratch/out" &&
    echo "ok tests" || { cat "$scratch/out"; echo "not ok tests"; }

# Only machine code can finish these within the limit of 10^8 steps.
[ -z "$(native_missing)" ] || exit 77
expect "more rounds than the evaluator has steps" 179999994 long.rounds --args '[60000000]'
sed 's/3_000_000/60_000_000/; s/8_999_994/179_999_994/' "$scratch/long.dol" >"$scratch/longer.dol"
dolc test --written --filter passes "$scratch/longer.dol" >"$scratch/out" 2>&1 && echo "ok a long test" ||
    { cat "$scratch/out"; echo "not ok a long test"; }
