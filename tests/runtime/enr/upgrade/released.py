# RUN
# CHECKS: 7
# SIMULATED
# NEEDS: enr:node
"""Checks that this build still reads and writes every format in formats/."""
import difflib
import json
import os
import pathlib
import re
import tarfile

from lab import Node, check, enr, expect, main, until
from lab.kernel import set_clock_error
from upgrade.common import FORMATS, RULES, SOURCES, list_types

FIRST, NEWEST = 10, int(list_types("newest"))
ALL = range(FIRST, NEWEST + 1)
ADVICE = 'See "a change of format" in CONTRIBUTING.md.'
YEAR_S = 365 * 86400


def fixture(number, name):
    path = FORMATS / str(number) / name
    expect(path.exists(), f"Format {number} has no fixtures. {ADVICE}")
    return path


def extract(lab, number):
    directory = pathlib.Path(lab.directory, str(number))
    with tarfile.open(fixture(number, "node.tar.gz")) as archive:
        archive.extraction_filter = lambda member, _: member.replace(uid=None, gid=None, deep=False)
        archive.extractall(directory)
    return directory


@check
def layouts_are_unchanged(_):
    for number in ALL:
        lines = difflib.unified_diff(fixture(number, "layout.txt").read_text().splitlines(),
                                     list_types("layout", number).splitlines(), lineterm="", n=6)
        difference = "\n".join(lines)
        expect(not difference, f"{difference}\nFormat {number} has changed. {ADVICE}")


@check
def the_golden_file_of_the_rules_is_unchanged(_):
    for number in ALL:
        expect(fixture(number, "rules.txt").read_text() == RULES.read_text(),
               f"{RULES} has changed since format {number}. {ADVICE}")


@check
def names_are_kept(_):
    current = set(list_types("names").splitlines())
    for number in ALL:
        released = set(fixture(number, "names.txt").read_text().splitlines())
        missing = [line for line in sorted(released - current) if not line.startswith("required ")]
        expect(not missing, "\n".join(missing + [f"Format {number} has these. {ADVICE}"]))
        for name in (line.split()[1] for line in current - released if line.startswith("required ")):
            table = name.rpartition(".")[0]
            expect(table and f"setting {table}" not in released,
                   f"The setting {name} needs a default, because old files lack it.")


@check
def every_encoded_type_is_versioned(_):
    listed = {name.replace(".", "_") for name in list_types("layout", NEWEST).splitlines()}
    # A frame's envelope never changes, and a membership event never leaves the process.
    unversioned = {"mesh_channel_Frame", "mesh_membership_MemberEvent"}
    coded = set()
    for path in sorted((SOURCES / "runtime" / "enr").rglob("*.c")):
        text = path.read_text() if path.name != "format.c" else ""
        for argument in re.findall(r"\bdol_(?:un)?pack\w*\([^,]*,\s*([^,]*),", text):
            expect(argument[1:-len("_type")] in unversioned,
                   f"{path.name} packs {argument} without a format. Use core/format.h.")
        coded |= set(re.findall(r"\bcore_(?:(?:un)?pack|encode|decode|signed_bytes)\w*"
                                r"\([^,()]*,\s*&(\w+)_type\b", text))
    expect(len(coded) >= 5, "the pattern no longer finds the calls")
    expect(coded <= listed, f"Add {', '.join(coded - listed)} to `roots` in list_types.c.")


@check
def recordings_reach_their_ledgers(lab):
    """The rest of a node's state may change between versions, but the same log must always yield
    the same ledger."""
    for number in ALL:
        output = enr("replay", str(extract(lab, number) / "recording")).output
        expect("of which 0 were refused" in output, f"format {number}: {output}")
        expect("which equals the recorded ledger" in output,
               f"{output}\nThe ledger's rules of format {number} have changed. {ADVICE}")


def start_released(lab, number):
    expected = json.loads(fixture(number, "expected.json").read_text())
    node = Node(lab)
    os.rename(extract(lab, number) / "node", node.directory)
    config = node.read("enr.toml").decode()
    ports = dict(zip(map(str, expected["ports"]), (node.port, node.http)))
    node.write("enr.toml", re.sub(r"(?<=:)\d+", lambda m: str(ports.get(m[0], m[0])), config))
    expect(node.start(), f"format {number} does not start")
    expect(node.id == expected["id"], "the node has another id")
    expect(until(lambda: node.balances() == expected["balances"]), "the balances differ")
    expect(node.peer(expected["guest"])["name"] == "guest", "the roster differs")
    expect(until(lambda: node.post("/v1/ask?resource=cpu&units=1&price=9")["status"] == "traded"),
           "the ledger does not commit")
    expect(until(lambda: node.status()["formats"]["data_directory"] == NEWEST), "no upgrade")
    expect(not re.search(r"corrupt|damaged|quarantined", node.log()), "a file was set aside")
    node.stop()


@check
def data_directories_start(lab):
    for number in ALL:
        start_released(lab, number)


@check
def data_directories_start_ten_years_later(lab):
    set_clock_error(10 * YEAR_S)
    lab.cleanups.append(lambda: set_clock_error(0))
    for number in ALL:
        start_released(lab, number)


main()
