# RUN
# CHECKS: 5
# Each enumeration holds the previous one twice, so visiting every path would take 2^60 steps.
cd "$scratch" || exit 2
{
    echo '@json(untagged) pub enum U0 { A(UInt8) }'
    i=0
    while [ $i -lt 60 ]; do
        echo "@json(untagged) pub enum U$((i + 1)) { A(U$i), B(Option<U$i>) }"
        i=$((i + 1))
    done
    echo 'pub fun twice(u: U60) -> List<U60> { [u, u] }'
} >nested.dol
echo 7 >number.json
echo true >boolean.json

dolc check nested.dol --data number.json --as U60 && echo "ok a number is read" ||
    echo "not ok a number is read"
dolc check nested.dol --data boolean.json --as U60 2>errors
[ $? = 1 ] && echo "ok a boolean is refused" || echo "not ok a boolean is refused"
for target in c json-schema; do
    dolc nested.dol --target $target -o $target && echo "ok $target" || echo "not ok $target"
done
dolc breaking nested.dol nested.dol && echo "ok breaking" || echo "not ok breaking"
