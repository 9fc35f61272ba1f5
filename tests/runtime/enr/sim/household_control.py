# RUN
# CHECKS: 4
# SLOW
# NEEDS: enr:consensus make
"""The household scenario fails if known faults are put back into the specifications."""
import os
import re
import subprocess

from variant import Variants, fits

# For each fault, the replacements that put it back: (file, correct code, faulty code).
FAULTS = {
    "dead-voters-are-removed": [
        ("specs/mesh/voter_policy.dol", ".concat(failed).take(size)",
         ".concat(failed.take(0)).take(size)")],
    "a-wrong-clock-drains-until-restart": [
        ("specs/mesh/mesh.dol", "this.members.set_clock(now, this.clock, this.random)",
         "this.on_call(now, MeshCall::Drain { on: true })")],
    "the-wall-clock-dates-the-ledger": [
        ("specs/ledger/clock.dol", "min(this.estimated(now), this.latest.saturating_add(MAX_STEP_MS))",
         "this.wall.wall(now)"),
        ("specs/ledger/clock.dol",
         "this.limit.ms.saturating_add(age).saturating_add(age / DRIFT_DIVISOR)",
         "this.wall.wall(now).saturating_add(MAX_ENTRY_LEAD_MS + age * 0)")],
    "a-wallet-stays-frozen-until-the-gate-opens": [
        ("specs/node/maintenance.dol", "present(mesh, ledger.replica, [])",
         "present(mesh, ledger.replica, economy.gates.shut.keys())")],
}
SEEDS = [6, 2, 1, 3, 4, 5, 7, 8]


def first_violation(enr):
    """Returns the first check of the scenario that fails, or None."""
    for seed in SEEDS:
        done = subprocess.run([enr, "sim", "--household", "--days", "2", "--seed", str(seed)],
                              capture_output=True, text=True)
        assert done.returncode >= 0, f"the simulator has crashed with seed {seed}: {done.stderr}"
        result = re.search(r"^result +(.*)", done.stdout, re.M)[1]
        if result != "passed":
            return f"seed {seed}, {result}"
    return None


variants = Variants(os.environ["scratch"])
for name, edits in FAULTS.items():
    assert all(map(fits, edits)), f"{name} does not fit the specifications"
    variants.plant(edits)
    violation = first_violation(variants.link("enr"))
    print(f"# {violation}\nok {name}" if violation else f"not ok {name}")
