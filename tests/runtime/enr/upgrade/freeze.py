"""Saves the fixtures of the newest format in formats/N/, which released.py tests ever after.

usage: PYTHONPATH=tests/harness:tests/runtime/enr python3 tests/runtime/enr/upgrade/freeze.py \\
           BUILDDIR [--replace]

--replace overwrites the fixtures of a format that has not been released.
"""
import json
import os
import shutil
import sys
import tarfile

if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--replace"]):
    sys.exit(__doc__)
os.environ["builddir"] = os.path.abspath(sys.argv[1])
os.environ["ENR"] = os.path.join(os.environ["builddir"], "enr")
sys.dont_write_bytecode = True

from lab import Lab, expect, until
from upgrade.common import FORMATS, RULES, list_types

PRIMARY = """
[[services]]
name = "oracle"
command = ["sleep", "600"]
port = 1
primary = true
isolate = false
"""


def succeeds(node, *arguments):
    result = node.enr(*arguments)
    expect(result.returncode == 0, f"enr {' '.join(arguments)}: {result.output}")
    return result.stdout


def trade(founder, guest):
    """Uses the ledger's common commands, and leaves a reservation and an order open."""
    expect(until(lambda: founder.accepts(guest) and guest.accepts(founder)), "there is no link")
    expect(until(lambda: founder.pay(guest.id, 5000) == "paid"), "the founder cannot pay")
    expect(until(lambda: guest.pay(founder.id, 7) == "paid"), "the guest cannot pay")
    expect(guest.pay(founder.id, 10**9) == "refused", "the guest can overdraw its wallet")
    succeeds(guest, "pay", founder.id, "25")
    succeeds(founder, "reserve", guest.id, "40")
    succeeds(guest, "ask", "cpu", "5", "12")
    succeeds(founder, "bid", "cpu", "3", "12")


def use_a_lease(lab, founder):
    os.environ["XDG_CONFIG_HOME"] = lab.directory
    succeeds(founder, "spirit", "new", lab.directory + "/job")
    with open(lab.directory + "/job/spirit.toml", "a", encoding="utf-8") as manifest:
        manifest.write('schedule = "every 1s"\n')
    succeeds(founder, "spirit", "deploy", lab.directory + "/job")
    expect(until(lambda: founder.status()["spirits"][0]["recent"][1]), "the Spirit does not run")
    succeeds(founder, "spirit", "remove", "job")


def without_owner(member):
    member.uid, member.gid, member.uname, member.gname = 0, 0, "", ""
    return member


def record(lab, target):
    founder = lab.found(options=["--name", "founder"])
    guest = lab.member(founder, rights=["--guest"], options=["--name", "guest"])
    trade(founder, guest)
    founder.stop()
    recording = os.path.join(lab.directory, "recording")
    settings = founder.read("enr.toml").decode()
    founder.write("enr.toml", PRIMARY, "a")
    founder.start(environment={"ENR_RECORD": recording})
    trade(founder, guest)
    use_a_lease(lab, founder)
    expect(until(lambda: founder.enr("service", "address", "oracle").returncode == 0), "there is no primary")
    expect(until(lambda: founder.read("snapshots"), 300), "no snapshot is signed")
    expected = {"id": founder.id, "guest": guest.id, "balances": founder.balances(),
                "ports": [founder.port, founder.http]}
    founder.stop()
    founder.write("enr.toml", settings)
    (target / "expected.json").write_text(json.dumps(expected, indent=2) + "\n")
    with tarfile.open(target / "node.tar.gz", "w:gz") as archive:
        archive.add(founder.directory, "node", filter=without_owner)
        archive.add(recording, "recording", filter=without_owner)


def main():
    newest = int(list_types("newest"))
    target = FORMATS / str(newest)
    if (target / "released.txt").exists():
        sys.exit(f"Format {newest} has been released, so its fixtures stay. Increment NEWEST_FORMAT.")
    if target.exists() and not sys.argv[2:]:
        sys.exit(f"{target} exists. Add --replace to overwrite it.")
    shutil.rmtree(target, ignore_errors=True)
    target.mkdir(parents=True)
    (target / "layout.txt").write_text(list_types("layout", newest))
    (target / "names.txt").write_text(list_types("names"))
    shutil.copyfile(RULES, target / "rules.txt")
    lab = Lab()
    try:
        record(lab, target)
    finally:
        lab.close()
        shutil.rmtree(lab.directory)
    print(f"Wrote {target}")


main()
