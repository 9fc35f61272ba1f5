# RUN
# CHECKS: 9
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

# A saved test contains its host results, and causes no warnings.
cat >meter.dol <<'END'
module meter

system Meter {
    state last: Timestamp

    provides new() -> Self {
        Meter { last: now() }
    }

    fun read() -> Result<UInt8, String> {
        Ok(now().ms.saturating_sub(this.last.ms) as UInt8)
    }
}

fun stamp() -> Result<UInt32, String> {
    Ok(now().ms as UInt32)
}
END
cp meter.dol proved.dol
dolc test --save meter.dol >/dev/null 2>&1
dolc prove --save proved.dol >/dev/null 2>&1
for file in meter.dol proved.dol; do
    dolc check --deny warnings $file >out 2>&1 && echo "ok $file has no warnings" ||
        echo "not ok: $(cat out)"
    dolc test --written $file >out 2>&1
    [ "$(grep -c 'error.*does not fit' out)" -eq 2 ] && echo "ok $file fails because of the bugs" ||
        echo "not ok: $(cat out $file)"
    sed -i 's/ as UInt8//; s/ as UInt32//; s/Result<UInt[0-9]*/Result<UInt64/' $file
    dolc test --written $file >out 2>&1 && grep -q '2 passed' out &&
        echo "ok $file passes after the fix" || echo "not ok: $(cat out)"
done
printf '#[host("now")]\ntest "malformed" {\n    then true\n}\n' >malformed.dol
dolc test malformed.dol 2>&1 | grep -q 'invalid `#.host.` attribute' &&
    echo "ok a malformed attribute is reported" || echo "not ok a malformed attribute"
