"""Packs the built programs. Each function writes into the directory `output`."""
import base64
import hashlib
import json
import re
import shutil
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

import components
from archives import MODIFIED, File, below, text, tree, write_tar, write_zip
from work import HERE, PROJECT, sha256

VERSION = re.search(r"AC_INIT\(\[dolc\], \[(.*?)\]", (PROJECT / "configure.ac").read_text())[1]
LICENSE = "MIT OR Apache-2.0"
SUMMARIES = {"dolc": "Compiler for DOL, a language for rules that must always hold",
             "enr": "Use the language models of all your machines from each of them"}


@dataclass
class Build:
    """The programs of one platform."""
    tools: object
    directory: Path
    components: dict = field(default_factory=dict)  # for each program

    @property
    def platform(self):
        return self.tools.platform

    def program(self, name):
        return File((self.directory / (name + self.platform.suffix)).read_bytes(), is_program=True)

    def legal(self, program):
        files = {name: File((PROJECT / name).read_bytes()) for name in ("LICENSE-MIT", "LICENSE-APACHE")}
        return files | {"THIRD-PARTY.txt": text(components.notices(self.components[program]))}


def source_file(name):
    return File((PROJECT / name).read_bytes())


def standard_library(into):
    return dict(sorted(tree(PROJECT / "stdlib", f"{into}/stdlib", ("*.dol", "*.h")).items()))


# ---- archives, which are unpacked into a prefix ----

def linked_sources():
    """Returns the source files to which the pages link, such as the types of the HTTP API."""
    targets = {(page.parent / link).resolve() for page in (PROJECT / "docs").rglob("*.md")
               for link in re.findall(r"\]\((\.\./[^)#\s]+)", page.read_text())}
    paths = [path for target in targets for path in (target, *target.glob("*.dol")) if path.is_file()]
    return {name: source_file(name) for name in sorted(str(path.relative_to(PROJECT)) for path in paths)
            if not name.startswith("docs/")}


def manuals(build, program):
    """The pages link to each other, so each program gets all of them, in the layout of the source tree."""
    return {f"share/man/man1/{program}.1": source_file(f"docs/man/{program}.1"),
            f"share/bash-completion/completions/{program}": source_file(f"docs/completions/{program}.bash"),
            f"share/zsh/site-functions/_{program}": source_file(f"docs/completions/_{program}"),
            f"share/fish/vendor_completions.d/{program}.fish": source_file(f"docs/completions/{program}.fish"),
            **{f"share/doc/{program}/{name}": source_file(name)
               for name in ("CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "README.md", "SECURITY.md")},
            **below(f"share/doc/{program}", build.legal(program) | linked_sources()),
            **{name: file for name, file in tree(PROJECT / "docs", f"share/doc/{program}/docs").items()
               if not name.endswith(".mk")}}


def runtime_library(build):
    path = build.directory / ".libs/libdol.a"
    if build.platform.system == "windows":  # even without -g, each object has its own absolute path
        path, original = build.directory / "libdol-stripped.a", path
        build.tools.run(["objcopy", "-D", "--remove-section=.debug$*", original, path], build.directory)
    return File(path.read_bytes())


def dolc_files(build):
    """With libdol, which generated C needs, and the specifications that Spirits import."""
    config = re.sub(r"(?s)^.*?\n\n", "prefix=${pcfiledir}/../..\nlibdir=${prefix}/lib\nincludedir=${prefix}/include\n\n",
                    (build.directory / "libdol.pc").read_text(), count=1)
    headers = ("dol.h", "dol_num.h", "dol_traps.h", "dol_types.h")
    return {f"bin/dolc{build.platform.suffix}": build.program("dolc"),
            "lib/libdol.a": runtime_library(build),
            "lib/pkgconfig/libdol.pc": text(config),
            **{f"include/dol/{name}": source_file(f"runtime/dol/{name}") for name in headers},
            **standard_library("share/dolc"), **tree(PROJECT / "specs", "share/dolc/specs", ("*.dol", "dol.toml"))}


def enr_files(build):
    names = ["enr", "enr-worker"] if build.platform.system == "linux" else ["enr"]
    return {f"bin/{name}": build.program(name) for name in names}


def archive(build, program, output):
    name = f"{program}-{VERSION}-{build.platform.name}"
    files = below(name, {"dolc": dolc_files, "enr": enr_files}[program](build) | manuals(build, program))
    if build.platform.system == "windows":
        write_zip(output / f"{name}.zip", dict(sorted(files.items())))
    else:
        write_tar(output / f"{name}.tar.gz", files)


def debian_package(build, output):
    with tempfile.TemporaryDirectory(dir=build.tools.directory) as stage:
        for name in ("dolc", "enr", "enr-worker"):
            shutil.copy(build.directory / name, stage)
        Path(stage, "THIRD-PARTY.txt").write_text(components.notices(set().union(*build.components.values())))
        written = build.tools.run(["sh", PROJECT / "runtime/enr/packaging/deb.sh", stage, PROJECT, VERSION], stage,
                                  DEB_ARCH=build.platform.debian, DEB_DEPENDS="libc6 (>= 2.28)",
                                  SOURCE_DATE_EPOCH=MODIFIED)
        shutil.move(written.strip(), output)


# ---- the package managers of languages ----

def wheel(build, output):
    """pip installs `scripts` into PREFIX/bin or PREFIX/Scripts, and `data` into PREFIX."""
    data, info, tag = f"dolc-{VERSION}.data", f"dolc-{VERSION}.dist-info", f"py3-none-{build.platform.wheel}"
    files = {f"{data}/scripts/dolc{build.platform.suffix}": build.program("dolc"),
             **standard_library(f"{data}/data/share/dolc"), **below(f"{info}/licenses", build.legal("dolc")),
             f"{info}/METADATA": text(f"Metadata-Version: 2.1\nName: dolc\nVersion: {VERSION}\n"
                                      f"Summary: {SUMMARIES['dolc']}\nLicense: {LICENSE}\n"),
             f"{info}/WHEEL": text(f"Wheel-Version: 1.0\nGenerator: dolc\nRoot-Is-Purelib: false\nTag: {tag}\n")}

    def digest(file):
        return base64.urlsafe_b64encode(hashlib.sha256(file.content).digest()).rstrip(b"=").decode()
    record = "".join(f"{name},sha256={digest(file)},{len(file.content)}\n" for name, file in files.items())
    write_zip(output / f"dolc-{VERSION}-{tag}.whl", files | {f"{info}/RECORD": text(f"{record}{info}/RECORD,,\n")})


def npm_package(builds, output):
    """One package has all platforms. A package for each would have to be found by name in a registry."""
    manifest = {"name": "dolc", "version": VERSION, "description": SUMMARIES["dolc"], "license": LICENSE,
                "bin": {"dolc": "dolc.js"}}
    files = {"package.json": text(json.dumps(manifest, indent=2) + "\n"),
             "dolc.js": File((HERE / "dolc.js").read_bytes(), is_program=True),
             **builds[0].legal("dolc"), **standard_library("programs")}
    for build in builds:
        files[f"programs/{build.platform.node}/dolc{build.platform.suffix}"] = build.program("dolc")
    write_tar(output / f"dolc-{VERSION}.tgz", below("package", files))


def homebrew_formula(program, builds, url, output):
    """Without a URL, the formula installs the archives that lie beside it."""
    url = url or "file://#{__dir__}"
    lines = [f"class {program.capitalize()} < Formula", f'  desc "{SUMMARIES[program]}"', f'  version "{VERSION}"',
             '  license any_of: ["MIT", "Apache-2.0"]', ""]
    for platform in (build.platform for build in builds if build.platform.system != "windows"):
        name = f"{program}-{VERSION}-{platform.name}.tar.gz"
        lines += [f"  on_{platform.system} do", f"    on_{'arm' if platform.processor == 'aarch64' else 'intel'} do",
                  f'      url "{url}/{name}"', f'      sha256 "{sha256(output / name)}"',
                  "    end", "  end", ""]
    lines += ["  def install", '    prefix.install Dir["*"]', "  end", "", "  test do",
              f'    assert_match version.to_s, shell_output("#{{bin}}/{program} --version")', "  end", "end"]
    (output / f"{program}.rb").write_text("\n".join(lines) + "\n")
