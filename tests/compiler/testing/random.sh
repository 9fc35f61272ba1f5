# RUN
# CHECKS: 5
# --emit random writes DOL functions that generate valid values. Their bounds are exact, so every
# bound must be reached.
set -u
cd "$scratch" || exit 2
cat >shop.dol <<'END'
module shop

gene Size {
    type: enum { Small, Large }
}

gene Price {
    has cents: UInt64 where cents >= 5
}

gene Order {
    has price: Price
    has count: UInt8
    has taken: Int32
    has size: Size
    has rate: Float64 where rate >= 0.25 and rate <= 0.5

    constraint covered {
        this.price.cents <= 9 and this.taken >= -3 and
            this.taken <= this.count as Int32 and this.count < 4
    }
}

gene Named {
    has name: String
}

gene Odd {
    has number: UInt64

    constraint odd {
        this.number % 2 == 1
    }
}
END
dolc test --emit random -o random_values.dol shop.dol || echo "not ok --emit random"
dolc fmt --check random_values.dol && echo "ok it is formatted" || echo "not ok format"
[ "$(grep -o 'fun random_[a-z]*' random_values.dol | tr '\n' ' ')" = "fun random_price fun random_order " ] &&
    echo "ok a function for each gene of numbers" || echo "not ok functions: $(grep fun random_values.dol)"
cat >many.dol <<'END'
module many

use random_values.random_order
use shop.Order

fun orders() -> List<Order> {
    mut seed = 5
    let made: List<Order> = []
    for _i in 0..3000 {
        made.push(random_order(seed))
    }
    made
}

test "all limits are reached and kept" {
    given made = orders()
    then made.map(|o| o.price.cents).to_set().to_list() == [5, 6, 7, 8, 9]
    then made.map(|o| o.count).to_set().to_list() == [0, 1, 2, 3]
    then made.map(|o| o.taken).to_set().to_list() == [-3, -2, -1, 0, 1, 2, 3]
    then made.all(|o| o.taken <= o.count as Int32)
    then made.all(|o| o.rate >= 0.25 and o.rate <= 0.5)
    then made.any(|o| o.size == Small) and made.any(|o| o.size == Large)
}
END
dolc test --written many.dol shop.dol random_values.dol >out 2>&1
grep -q '^1 passed, 0 failed' out && echo "ok all limits are reached and kept" || echo "not ok: $(cat out)"
echo 'module none' >none.dol
dolc test --emit random none.dol 2>err
[ $? -eq 2 ] && grep -q 'no gene has only numbers' err && echo "ok no gene" || echo "not ok none: $(cat err)"

# Genes with the same name in two modules get distinct generators, and private genes get none.
mkdir two && cd two || exit 2
cat >a.dol <<'EOF'
module a

gene Order {
    has price: UInt8
}

private gene Hidden {
    has price: UInt8
}
EOF
cat >b.dol <<'EOF'
module b

gene Order {
    has count: UInt8
}
EOF
dolc test --emit random -o random_values.dol a.dol b.dol
if dolc check . >out 2>&1 &&
    [ "$(grep -o 'random_._[a-z]*' random_values.dol | tr '\n' ' ')" = "random_a_order random_b_order " ]; then
    echo "ok equal names and private genes"
else
    echo "not ok equal names and private genes: $(cat out random_values.dol)"
fi
