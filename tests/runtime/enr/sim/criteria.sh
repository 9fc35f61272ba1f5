# RUN
# CHECKS: 25
# LONG
# Tests the 18 success criteria, except those that depend on the speed of this machine.
set -u
enr dev criteria --json >"$scratch/json"
code=$?
if [ "$code" -lt 2 ]; then echo "ok the criteria are measured"; else echo "not ok the criteria are measured"; fi
python3 - "$scratch/json" "$code" "$(enr spirit --help >/dev/null 2>&1 && echo shown || echo not built)" <<'END'
import json, sys

found = json.load(open(sys.argv[1]))["criteria"]
missed = [c for c in found if c["verdict"] == "missed"]

def verdict(name, good):
    print("ok" if good else "not ok", name)

verdict("there are 18 criteria", len(found) == 18)
verdict("the exit status reports a missed bound", int(sys.argv[2]) == bool(missed))
verdict("host functions are shown if Spirits are built",
        [c["verdict"] for c in found if "WebAssembly" in c["criterion"]] == [sys.argv[3]])
for c in found:
    if "at_most" in c or "at_least" in c:
        value = c["measured"]
        good = value is not None and c.get("at_least", 0) <= value <= c.get("at_most", value)
        verdict("the verdict matches the value: " + c["criterion"], good == (c["verdict"] != "missed"))
        if c["unit"] not in ("ms", "/s"):
            verdict(c["criterion"], good)
END
