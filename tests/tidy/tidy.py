"""Checks the rules of style in CONTRIBUTING.md that a program can check."""
import os
import re

from checks import C, check, code, except_for, files, read

SOURCES = C + (".dol", ".rs", ".py", ".js", ".mjs", ".ts", ".sh", ".inc", ".awk")
BUILD_FILES = (".am", ".mk", ".ac", ".m4")


def c_files():
    return [path for path in files(".", C) if "/golden/" not in path]


def pages():
    return [path for path in files(".", ".md") if "/" not in path] + files("docs", ".md")


def grep(pattern, paths, text_of=read):
    pattern = re.compile(pattern, re.M)
    for path in paths:
        text = text_of(path)
        for match in pattern.finditer(text):
            number = text.count("\n", 0, match.start()) + 1
            yield f"{path}:{number}: " + read(path).split("\n")[number - 1].strip()


@check("lines of at most 100 columns")
def long_lines():
    # The rows of .def tables are data, not prose.
    return grep(r"^.{101}", [path for path in c_files() if not path.endswith(".def")])


@check("files of at most 900 lines")
def long_files():
    lengths = {path: read(path).count("\n") for path in files(".", SOURCES)}
    return except_for("long-files.txt", {path: f"{path}: {length} lines"
                                         for path, length in lengths.items() if length > 900})


@check("no banned calls")
def banned_calls():
    """These functions are unbounded or not reentrant."""
    return grep(r"\b(strcpy|strcat|v?sprintf|gets|strtok|asctime|ctime|localtime|gmtime"
                r"|rand) *\(", c_files())


@check("no tabs in C")
def tabs():
    return grep(r"\t+", c_files())


@check("no trailing blanks")
def trailing_blanks():
    return grep(r"[ \t]$", files(".", SOURCES + BUILD_FILES))


@check("no paths or hosts of one machine")
def local_paths():
    return grep(r"/((home|root|Users)/[a-z]|/[a-z]+:[0-9]+/)", files(".", SOURCES + BUILD_FILES))


@check("no JSON is written with printf or read with strstr")
def json_in_literals():
    # A quoted name before a colon, or one that is searched for.
    key = re.compile(r'\\"[^"\\\n]+\\"[\s"]*:|\b(?:str(?:case)?str|memmem)\([^;]*?\\"')
    counts = {path: len(key.findall(read(path))) for path in files("runtime", C)}
    return except_for("json-keys.txt", {f"{path} {count}": f"{path}: {count} keys in literals"
                                        for path, count in counts.items() if count})


@check("no number of cases is derived from the last case")
def counted_cases():
    """The C back end generates E_case_count, which stays right when a case is added."""
    return grep(r"[a-z]_[A-Z][A-Za-z]*[a-z](_[a-z_]+)?_[A-Z][a-z][A-Za-z]* \+ 1[uU]?\b",
                files("runtime/enr", C))


@check("integer time constants in specs/ name their unit")
def times_without_unit():
    return grep(r"^ *(\w+ )?const ([A-Z0-9]+_)*(TIMEOUT|INTERVAL|PERIOD|DELAY|TTL|GRACE)\w*"
                r"(?<!_MS)(?<!_S): U?Int", files("specs", ".dol"))


@check("time constants of the simulator name their unit")
def simulated_times_without_unit():
    return grep(r"[A-Z0-9](?<!_US) = (\w+ \* )*SIM_(MS|SECOND)\b", files("runtime/enr", C))


@check("calls of local clients are not wire messages")
def calls_on_the_wire():
    return grep(r"^gene \w*Message \{\n(?:(?!\}).*\n)*?"
                r" +(Machine|Buy|Spend|PayOut|Trade|Cancel|Drain|Ended)\b", files("specs", ".dol"))


@check("the command line defines no function of libenr")
def redefined_functions():
    names = re.findall(r"\b(enr_\w+)\(", code("runtime/enr/client/enr_client.h"))
    assert names
    return grep(rf"^\w.*[ *]({'|'.join(names)})\(", files("runtime/enr/cli", C), code)


@check("only the driver prints and exits")
def printing_and_exiting():
    """abort is allowed: it is for bugs and lack of memory."""
    return grep(r"\b(?:(v?[fd]?w?printf|f?putw?[sc]|putw?char|fwrite|perror|psignal|v?syslog"
                r"|v?(err|warn)x?|_?exit|_Exit|quick_exit)(_unlocked)?\s*\("
                r"|std(out|err)\b|writev?\s*\(\s*([12]|STD(OUT|ERR)_FILENO)\b)",
                [path for path in files("compiler", C) if not path.startswith("compiler/driver/")],
                code)


@check("every source is listed in a local.mk")
def unlisted_sources():
    """The tarball contains only the sources that are listed."""
    lists = " ".join(map(read, ["Makefile.am", *files("compiler", "/local.mk")]))
    listed = set(re.findall(r"compiler/[\w/.-]+", re.sub(r"#.*", "", lists)))
    return [path for path in files("compiler", C) if path not in listed]


@check("every path that a page names exists")
def missing_paths():
    span = r"`((?:tests|docs|compiler|runtime|specs|stdlib|editors|include|\.ci)/[^`\s]*)`"
    for page in pages():
        for path in re.findall(span, read(page)):
            # Words in capitals are placeholders for names.
            if path == path.lower() and not os.path.exists(path):
                yield f"{page}: {path}"


@check("every relative link has a target")
def broken_links():
    for page in pages():
        # Code blocks and code spans may show the syntax of links.
        prose = re.sub(r"^ *(`{3,})(?s:.*?)^ *\1|`[^`\n]*`", "", read(page), flags=re.M)
        for target in re.findall(r"\]\((?![a-z]+:)([^)#\s]+)[^)\s]*\)", prose):
            if not os.path.exists(os.path.join(os.path.dirname(page), target)):
                yield f"{page}: {target}"
