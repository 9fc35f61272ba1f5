# RUN
# CHECKS: 3
# NEEDS: node
# A JavaScript package is named after its project, and does not export the standard library.
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
cd "$scratch" && mkdir project || exit 2
printf '[project]\nname = "../day-count"\n' >project/dol.toml
cat >project/days.dol <<'END'
module days
use formats.{ Date }
pub fun count(date: Date) -> Int64 { date.unix_days() }
END
dolc compile project --target wasm -O0 --emit js,dts -o out || exit 1
grep -q '"name": "day-count"' out/package.json && echo "ok the name" || echo "not ok the name"
grep -q 'days_before_month\|unix_days' out/day_count.d.ts
[ $? = 1 ] && echo "ok the declarations" || echo "not ok the declarations"
node --input-type=module -e "
import assert from 'node:assert'
import * as all from './out/day_count.js'
assert.equal(all.count('1970-02-01'), 31n)
for (const tree of [all, await all.load()]) assert.ok(!tree.time && !tree.formats)
" && echo "ok the exports" || echo "not ok the exports"
