# RUN
# CHECKS: 6
# SLOW
# NEEDS: enr:spirits make
"""`enr dev chaos household` fails if faults that the daemon once had are put back."""
import os
import pathlib
import subprocess
import sys

from variant import BUILD, Variants, fits

# For each fault, what the scenario must report, and the replacements that put the fault back:
# (file, correct code, faulty code).
SYNC_ON_THE_LOOP = [("runtime/enr/host/durable.c", "saves_later = true", "saves_later = false")]
FAULTS = {
    "notes-sync-on-the-event-loop": ("No node waits for its disk", SYNC_ON_THE_LOOP),
    "a-slow-disk-deposes-the-leader": ("Slow disks depose no leader", SYNC_ON_THE_LOOP),
    "jobs-and-services-have-separate-budgets": ("two programs of 80 MB", [
        ("specs/node/workload.dol", "set_other_work(jobs.plus(models))", "set_other_work(models)"),
        ("specs/node/workload.dol", "awaited.map(|needs| lasting.plus(needs)) ?? lasting",
         "awaited.map(|_| models) ?? models")]),
    "a-returning-controller-restarts-the-model": ("A returning machine restarts no model", [
        ("specs/fleet/controller.dol", "chain.nodes().any(|node| not (node in this.nodes))",
         "chain.nodes().is_empty()"),
        ("specs/fleet/subsystem.dol", "mesh.members.is_alive(node) or now.saturating_sub(",
         "mesh.members.is_alive(node) or mesh.members.state(node) != Dead and now.saturating_sub(")]),
    "a-job-is-confirmed-before-it-is-durable": ("a confirmed job is lost", [
        ("runtime/enr/host/durable.c", "tlog_add_to_save(host->logs, node_local_log_path(host->local));", "")]),
    "a-signature-exceeds-the-limit-of-its-message": ("refused a peer's message", [
        ("specs/pulse/subsystem.dol", "32 + MAX_PROOF_BYTES", "MAX_PROOF_BYTES - 1")]),
}
SEEDS = range(1, 9)


def first_seed(enr, finding):
    """Returns the first seed whose run reports `finding`, or None."""
    for seed in SEEDS:
        done = subprocess.run([enr, "chaos", "household", "--first", str(seed), "--seeds", "1"],
                              capture_output=True, text=True)
        assert done.returncode in (0, 1), f"seed {seed} cannot run: {done.stderr}"
        if finding in done.stdout.partition("--seed")[2]:
            return seed
    return None


scratch = pathlib.Path(os.environ["scratch"])
variants = Variants(scratch)
os.environ["LD_LIBRARY_PATH"] = str(BUILD / ".libs")
for name in "enr-shim.so", "enr-engine", "enr-worker":
    inner = BUILD / ".libs" / name  # exists if the file in BUILD is libtool's wrapper script
    (scratch / name).symlink_to(inner if inner.exists() else BUILD / name)
for name, (finding, edits) in FAULTS.items():
    if not any(part in name for part in sys.argv[1:] or [""]):
        continue
    assert all(map(fits, edits)), f"{name} does not fit the source"
    variants.plant(edits)
    seed = first_seed(variants.link("enr"), finding)
    print(f"# seed {seed}\nok {name}" if seed else f"not ok {name}")
