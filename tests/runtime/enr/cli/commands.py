# RUN
# CHECKS: 5
# NEEDS: enr:spirits
"""The table of commands: help, suggestions, former names and completion."""
import pathlib
import re
import shlex

from lab import ENR, check, expect, main, run
from lab.nodes import GROUPS

SOURCES = pathlib.Path(__file__).resolve().parents[4]
TOP = run(ENR, "--complete").stdout.split()
ALL = [[name] for name in TOP] + [[group, name] for name, group in GROUPS.items()]


@check
def the_first_screen_has_nine_commands(lab):
    text = run(ENR, "--help").stdout
    expect(len(re.findall(r"^  \w+  ", text, re.M)) == 9 and len(text.splitlines()) <= 24, text)
    expect(len(TOP) == 22 and all(run(ENR, "help", "--all").says(f"^  {name} ") for name in TOP), TOP)


@check
def every_help_has_examples_whose_options_exist(lab):
    for words in ALL:
        result = run(ENR, *words, "--help")
        examples = re.findall(r"^  enr (.*?)(?:  .*)?$", result.stdout.partition("\nexamples:\n")[2], re.M)
        expect(result.succeeds("^usage: enr " + words[0]) and examples, result.output)
        for example in examples:
            result = run(ENR, *shlex.split(example.partition(" -- ")[0]), "--help")
            expect(result.succeeds() and not result.stderr, f"{example}: {result.output}")


@check
def mistakes_get_a_suggestion(lab):
    for line, advice in [("modles", "enr models"), ("ps", "enr status top"), ("plan", "enr apply --dry-run"),
                         ("admin bakup", "enr admin backup"), ("admin pay", "enr credits pay"),
                         ("status membrs", "enr status members"), ("file lst", "'list'"),
                         ("invite --gest", "'--guest'"), ("invite --guest=1", "takes no value"),
                         ("invite --models", "needs a value"), ("file list --purge", "has no option --purge"),
                         ("models", "'enr init' or 'enr join'"), ("join 12345", "six digits")]:
        result = run(ENR, *line.split(), environment={"HOME": lab.directory, "ENR_CONFIG": lab.path("none")})
        expect(result.exits(2, re.escape(advice)) and not result.stdout, f"{line}: {result.output}")


@check
def a_former_name_points_to_the_new_one(lab):
    for name, group in GROUPS.items():
        result = run(ENR, name, "--help")
        expect(result.succeeds() and result.stderr == f"enr: 'enr {name}' is now 'enr {group} {name}'; running that\n", result.output)


@check
def bash_completes_commands_and_options(lab):
    for line, wanted in [("in", "init invite"), ("admin re", "rekey retire revoke restore recover"),
                         ("admin revoke --k", "--keep-invitees"), ("key un", "unblock"),
                         ("node i", "install"), ("key add a", ""), ("status t", "top")]:
        script = (f'enr() {{ "$(type -P {ENR})" "$@"; }}; . {SOURCES}/docs/completions/enr.bash; '
                  f'COMP_WORDS=(enr {line}); COMP_CWORD={len(line.split())}; _enr; echo "${{COMPREPLY[*]}}"')
        expect((found := run("bash", "-c", script).output) == wanted, f"{line}: {found}")


main()
