# RUN
# CHECKS: 4
# LONG
# TIMEOUT: 20 minutes
# NEEDS: python3
# Runs every scenario of specs/chaos/scenarios.dol with one seed, or four in make check-all.
set -u
seeds=1
[ "$DOLC_TEST_SLOW" = no ] || seeds=4
if enr dev chaos --seeds $seeds --json "$scratch/json" --junit "$scratch/xml" >"$scratch/table" 2>&1; then
    echo "ok every scenario passes"
else
    cat "$scratch/table"
    echo "not ok every scenario passes"
fi
enr dev chaos 7 --seed 684171739 >"$scratch/trace" && echo "ok a nexus lasts on a slow network" ||
    { cat "$scratch/trace"; echo "not ok a nexus lasts on a slow network"; }
# Scenario 8 has the widest range of faults. A run must not depend on earlier runs in its process.
state=$(enr dev chaos 8 --seed 2 | sed -n '$s/.*state //p')
enr dev chaos 8 --seeds 2 --jobs 1 --json "$scratch/both" >/dev/null
if [ -n "$state" ] && grep -q "\"$state\"" "$scratch/both"; then
    echo "ok a run is reproducible from its seed"
else
    echo "not ok a run is reproducible from its seed"
fi
if python3 - "$scratch/json" "$scratch/xml" $seeds <<'END'
import json, sys, xml.etree.ElementTree as tree
seeds = int(sys.argv[3])
found = json.load(open(sys.argv[1]))["scenarios"]
assert len(found) == 10 and all(len(s["runs"]) == seeds for s in found)
assert all(len(r["seen_after_ms"]) == len(s["behaviours"]) for s in found for r in s["runs"])
suites = tree.parse(sys.argv[2]).getroot()
assert [s.get("name") for s in suites] == [s["name"] for s in found]
assert len(suites.findall("*/testcase")) == 10 * seeds
END
then echo "ok the results as JSON and JUnit"; else echo "not ok the results as JSON and JUnit"; fi
