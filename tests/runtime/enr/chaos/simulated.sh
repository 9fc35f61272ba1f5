# RUN
# LONG
# Runs every scenario of specs/chaos/scenarios.dol with two seeds; campaign.sh uses more.
set -u
if enr chaos --seeds 2 --json "$scratch/json" --junit "$scratch/xml" >"$scratch/table" 2>&1; then
    echo "ok every scenario passes"
else
    cat "$scratch/table"
    echo "not ok every scenario passes"
fi
if enr chaos --seeds 1 --no-consensus >"$scratch/table" 2>&1; then
    echo "ok every scenario passes with one writer for each region"
else
    cat "$scratch/table"
    echo "not ok every scenario passes with one writer for each region"
fi
# Scenario 8 has the widest range of faults. A run must not depend on earlier runs in its process.
state=$(enr chaos 8 --seed 2 | sed -n '$s/.*state //p')
enr chaos 8 --seeds 2 --jobs 1 --json "$scratch/both" >/dev/null
if [ -n "$state" ] && grep -q "\"$state\"" "$scratch/both"; then
    echo "ok a run is reproducible from its seed"
else
    echo "not ok a run is reproducible from its seed"
fi
command -v python3 >/dev/null || exit 0
if python3 - "$scratch/json" "$scratch/xml" <<'END'
import json, sys, xml.etree.ElementTree as tree
found = json.load(open(sys.argv[1]))["scenarios"]
assert len(found) == 10 and all(len(s["runs"]) == 2 for s in found)
assert all(len(r["seen_after_ms"]) == len(s["behaviours"]) for s in found for r in s["runs"])
suites = tree.parse(sys.argv[2]).getroot()
assert [s.get("name") for s in suites] == [s["name"] for s in found]
assert len(suites.findall("*/testcase")) == 20
END
then echo "ok the results as JSON and JUnit"; else echo "not ok the results as JSON and JUnit"; fi
