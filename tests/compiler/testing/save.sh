# RUN
# --save writes counterexamples as formatted DOL tests with the imports that they need. The tests
# fail until the bug is fixed.
set -u
cd "$scratch" || exit 2
cat >money.dol <<'END'
module money

gene Credits {
    has amount: UInt64
}

gene Purse {
    has credits: Credits
    has owner: String
}
END
cat >shop.dol <<'END'
module shop

use money.Purse

fun pay(purse: Purse, price: UInt64) -> UInt64 {
    purse.credits.amount - price
}

system Till {
    state taken: UInt64

    provides new() -> Self {
        Till { taken: 0 }
    }

    law small() {
        this.taken < 100
    }

    fun take(price: UInt64)
        requires price < 60
    {
        this.taken += price
    }
}
END
dolc test --save money.dol shop.dol >/dev/null 2>&1
[ $? -eq 1 ] && [ "$(grep -c '^test "' shop.dol)" -eq 2 ] && echo "ok two tests are saved" ||
    echo "not ok saved: $(cat shop.dol)"
dolc fmt --check money.dol shop.dol && echo "ok they are formatted" || echo "not ok format"
dolc test --written money.dol shop.dol >out 2>&1
[ $? -eq 1 ] && grep -q '0 passed, 2 failed' out && echo "ok they fail" || echo "not ok: $(cat out)"
sed -i 's/purse.credits.amount - price/purse.credits.amount.saturating_sub(price)/
    s/this.taken += price/this.taken = 0 * price/' shop.dol
dolc test --written money.dol shop.dol >out 2>&1
[ $? -eq 0 ] && grep -q '2 passed, 0 failed' out && echo "ok and pass when it is mended" ||
    echo "not ok: $(cat out)"
