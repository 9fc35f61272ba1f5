# RUN
# CHECKS: 9
# LONG
# A cached verdict is not reused after anything that it depends on has changed.
cd "$scratch" || exit 2
XDG_CACHE_HOME="$PWD/cache"
export XDG_CACHE_HOME

expect() { # NAME CODE: proves x.dol with the cache, and again without
    dolc prove x.dol >/dev/null 2>cached
    code=$?
    dolc prove --fresh x.dol >/dev/null 2>fresh
    [ $code -eq "$2" ] && cmp -s cached fresh && echo "ok $1" ||
        { cat cached; echo "not ok $1: exit code $code"; }
}

# These two files have the same hash under a multiplicative hash function of 128 bits.
cat >x.dol <<'DOL'
module x @ 1.0.0

fun f(a: UInt8) -> UInt8 { a / 2 }
// hkfcljjb!6[2\!BE
DOL
expect "a safe division" 0
cat >x.dol <<'DOL'
module x @ 1.0.0

fun f(a: UInt8) -> UInt8 { a * 2 }
// phelmkjb&`"E#x%*
DOL
expect "a file with a colliding hash" 3

till() { # LAW PARAMETER PLACE
    cat >x.dol <<DOL
module x

gene Balances {
    has coins: UInt64
    has held: UInt64
}

system Till {
    state balances: Balances

    provides new() -> Self {
        Till { balances: Balances { coins: 0, held: 0 } }
    }

    law covered() {
        this.balances.held <= $1
    }
}

fun free($2) -> UInt64 {
    $3.coins - $3.held
}
DOL
}
till this.balances.coins 'till: Till' till.balances
expect "a function that relies on a law" 0
till 1_000_000 'till: Till' till.balances
expect "the law is weakened" 3
till this.balances.coins 'balances: Balances' balances
expect "a law says nothing about a value outside its system" 3
till 1_000_000 'balances: Balances' balances
expect "nor does the weaker law" 3

calls() { # VISIBILITY ARGUMENT
    printf 'module x\n\npub fun f() -> UInt8 { g(%s) }\n\n%s fun g(n: UInt8) -> UInt8 { n - 1 }\n' \
        "$2" "$1" >x.dol
}
calls private 1
expect "a private function with a safe caller" 0
calls private 0
expect "the caller changes" 3
calls pub 1
expect "the function becomes public" 3
