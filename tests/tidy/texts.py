"""Finds texts of messages that no golden shows.

Reads the texts of diag.def, of elsewhere.def and of the calls of diag_note, diag_fix, diag_peer and
diag_add, and searches the expected output of the tests for their literal parts.
"""

import re

from checks import check, except_for, files, read

LITERAL = re.compile(r'"((?:[^"\\]|\\.)*)"')
CONVERSION = re.compile(r"%[-0-9.*]*(?:ll|l|z)?[a-zA-Z%]")
CALL = re.compile(r"\bdiag_(note|fix|peer|add|add_any)\(")
LEAST = 6  # the least number of characters for which a part is searched


def text_of(literal):
    return (literal.replace('\\"', '"').replace("\\n", "\n").replace('?""?', "??")
            .replace("\\\\", "\\"))


def arguments(source, start):
    """Returns the arguments of a call as text, from its opening parenthesis to the matching one."""
    depth, i = 1, start
    while depth:
        if source[i] == '"':
            i = LITERAL.match(source, i).end()
            continue
        if source[i] == "'":
            i += 4 if source[i + 1] == "\\" else 3
            continue
        depth += {"(": 1, ")": -1}.get(source[i], 0)
        i += 1
    return source[start:i - 1]


def texts(source):
    """Yields the texts in a piece of source. Neighbouring string literals form one text."""
    joined = re.sub(r'"\s*"', "", source.replace('\\"', "\0"))
    for match in LITERAL.finditer(joined):
        yield text_of(match.group(1).replace("\0", '\\"'))


def wanted():
    for path in files("compiler", (".c", ".re", ".y")):
        source = read(path)
        for call in CALL.finditer(source):
            for text in texts(arguments(source, call.end())):
                yield path, text
    for name in ("diag.def", "elsewhere.def"): # the message is the last column, or NULL
        path = "compiler/source/" + name
        source = re.sub(r"/\*.*?\*/", "", read(path), flags=re.S)
        for row in re.finditer(r"^(?:D|ELSEWHERE)\(", source, re.M):
            columns = arguments(source, row.end())
            if not columns.endswith("NULL"):
                yield path, list(texts(columns))[-1]


@check("every text of a message is shown by a test")
def unshown_texts():
    shown = re.sub(r"\s+", " ", "\n".join(map(read, files("tests", (".err", ".out")))))
    parts = {re.sub(r"\s+", " ", part).strip(): path
             for path, text in wanted() for part in CONVERSION.split(text)}
    return except_for("unshown.txt", {
        part: f"{path}: {part}" for part, path in parts.items()
        if len(part) >= LEAST and re.search("[a-z]{3}", part) and part not in shown})
