"""Follows a tutorial in the current directory: saves its files, runs its commands in order, and
compares their output with the page. BLESS=1 writes the actual output into the page.

usage: follow.py PAGE MIN_COMMANDS
"""
import os, re, subprocess, sys
from pathlib import Path

page = Path(sys.argv[1])
bless = os.environ.get("DOLC_TEST_BLESS") == "yes"
commands = 0


def run(match):
    global commands
    commands += 1
    command, expected = match.groups()
    if command.startswith("cd "):
        os.chdir(command[3:])
        return match[0]
    # Use the compiler and the libdol of this build, which is not installed.
    script = command.replace("$(pkg-config --cflags --libs libdol)", "$DOLC_LIBDOL")
    script = re.sub(r"^cc ", "${CC:-cc} ", script)
    output = subprocess.run(script, shell=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                            text=True).stdout
    if bless or output == expected:
        print("ok", command)
    else:
        print(f"not ok {command}\n   expected:\n{expected}   got:\n{output}")
    return f"$ {command}\n{output}"


def block(match):
    name, language, body = match.groups()
    if name:
        Path(name).write_text(body, encoding="utf-8")
    if language != "console":
        return match[0]
    return "```console\n" + re.sub(r"(?m)^\$ (.*)\n((?:(?!\$ ).*\n)*)", run, body) + "```\n"


actual = re.sub(r"(?s)(?:this\sas\s`(\S+)`:\n\n)?```(\w+)[ a-z]*\n(.*?)```\n", block,
                page.read_text(encoding="utf-8"))
if commands < int(sys.argv[2]):
    print("not ok the commands are found")
if bless:
    page.write_text(actual, encoding="utf-8")
