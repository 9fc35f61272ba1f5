"""Makes the renames of renames.txt and compares the new texts.
usage: renames.py CASES FOLDER COMMAND..."""
import pathlib
import re
import shutil
import sys

from client import Client, uri_of

FILE = re.compile(r"^// file: (.*)\n", re.M)
CHANGE = re.compile(r"«([^|»]*)\|([^»]*)»")


def files_of(text):
    if not FILE.search(text):
        return {"m.dol": "module m\n" + text}
    parts = FILE.split(text)[1:]
    return dict(zip(parts[::2], parts[1::2]))


def before(text):
    return CHANGE.sub(r"\1", text.replace("‸", ""))


def after(text):
    return CHANGE.sub(r"\2", text.replace("‸", ""))


def cursor(texts):
    """Returns the file and position of the marker or, without one, of the first change."""
    for mark in ("‸", "«"):
        for name, text in texts.items():
            if mark in text:
                lines = before(text[:text.index(mark)]).split("\n")
                return name, {"line": len(lines) - 1, "character": len(lines[-1])}
    raise ValueError("no cursor")


def edited(text, edits):
    lines = text.split("\n")
    offset = lambda p: sum(len(l) + 1 for l in lines[:p["line"]]) + p["character"]
    for e in sorted(edits, key=lambda e: -offset(e["range"]["start"])):
        text = text[:offset(e["range"]["start"])] + e["newText"] + text[offset(e["range"]["end"]):]
    return text


def renamed(command, root, texts, new_name):
    """Returns the new texts by file, or the reason why the rename was refused."""
    shutil.rmtree(root, ignore_errors=True)
    root.mkdir()
    for name, text in texts.items():
        (root / name).write_text(before(text), encoding="utf-8")
    c = Client(command)
    c.start(root)
    file, position = cursor(texts)
    c.open(uri_of(root / file), before(texts[file]))
    answer = c.request("textDocument/rename", {
        "textDocument": {"uri": uri_of(root / file)}, "position": position, "newName": new_name})
    c.stop()
    if "error" in answer:
        return answer["error"]["message"]
    new = {name: before(text) for name, text in texts.items()}
    for change in answer["result"]["documentChanges"]:
        name = change["textDocument"]["uri"].rsplit("/", 1)[1]
        new[name] = edited(new[name], change["edits"])
    return new


def main():
    cases, folder, *command = sys.argv[1:]
    text = pathlib.Path(cases).read_text(encoding="utf-8").split("\n=== ", 1)[1]
    for case in text.split("\n=== "):
        head, body = case.split("\n", 1)
        name, new_name = head.rsplit(": ", 1)
        texts = files_of(body)
        refuse = not any(CHANGE.search(t) for t in texts.values())
        found = renamed(command, pathlib.Path(folder) / "renames", texts, new_name)
        good = isinstance(found, str) if refuse else found == {n: after(t) for n, t in texts.items()}
        print(f"{'ok' if good else 'not ok'} {name}" + (f" ({found})" if good and refuse else ""))
        if not good:
            print("  " + (found if isinstance(found, str) else "\n".join(found.values())).replace("\n", "\n  "))


main()
