# RUN
# CHECKS: 8
# `dolc run` can call methods. A method of a system works on the result of its new(), or on --state.
# Traps show the calls that led to them.
set -u
cd "$scratch" || exit 2
cat >count.dol <<'DOL'
module count

system Counter {
    state total: UInt64

    provides new() -> Self {
        Counter { total: 1 }
    }

    fun read() -> UInt64 {
        this.total
    }

    fun take(n: UInt64) -> UInt64 {
        this.total -= n
        this.total
    }

    law small() {
        this.total <= 100
    }
}

system Named {
    state name: String

    provides of(name: String) -> Self {
        Named { name }
    }

    fun read() -> String {
        this.name
    }
}

gene Box {
    has n: UInt64

    fun twice() -> UInt64 {
        this.n * 2
    }
}
DOL
expect() { # name, expected exit, stdout, pattern in stderr or '', arguments of run
    name=$1 want=$2 out=$3 err=$4
    shift 4
    dolc run count.dol "$@" >out 2>err
    code=$?
    if [ "$code" -eq "$want" ] && [ "$(cat out)" = "$out" ] && { [ -z "$err" ] || grep -q -- "$err" err; }; then
        echo "ok $name"
    else
        echo "not ok $name (exit $code): $(cat out err)"
    fi
}
expect "new() makes the state" 0 1 '' --call count.Counter.read
expect "--state gives it" 0 7 '' --call count.Counter.read --state '{"total": 7}'
expect "the new state is told" 0 5 '{"state":{"total":5}}' --call count.Counter.take --state '{"total": 7}' --args '[2]'
expect "the method of a gene" 0 6 '' --call count.Box.twice --state '{"n": 3}'
expect "no new() without arguments" 2 '' "give it with --state" --call count.Named.read
expect "a state that does not fit" 2 '' '--state:1:11: total' --call count.Counter.read --state '{"total": -1}'
expect "no state for a function" 2 '' 'is not a method' --call count.Named.of --state '{}' --args '["a"]'
expect "a trap tells who called" 1 \
    '{"trap":{"kind":"overflow","at":"count.dol:15:9","values":[1,2]}}' 'in count.Counter.take (count.dol:15:9)' \
    --call count.Counter.take --args '[2]'
