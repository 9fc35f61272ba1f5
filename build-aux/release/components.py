"""The third-party components of the programs, and their licenses."""
import json
import re
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

import libraries
from work import PROJECT, SOURCES, Failure

MANIFESTS = [libraries.ENGINES, PROJECT / "runtime/enr/platform/worker/Cargo.toml"]
LICENSE_FILE = re.compile(r"(LICEN[CS]E|COPYING|NOTICE|UNLICENSE)", re.I)


@dataclass(frozen=True, order=True)
class Component:
    name: str
    version: str
    license: str
    purl: str  # its package URL
    texts: tuple  # of its license files


def read(path):
    return path.read_text(errors="replace").strip()


def texts_in(directory):
    return tuple(read(path) for path in sorted(directory.iterdir())
                 if path.is_file() and LICENSE_FILE.match(path.name))


def package_url(name, source):
    """A crate or a wheel in sources.toml only carries a library, and has another name and version."""
    kind = "npm" if source["url"].startswith("npm:") else "generic"
    return f"pkg:{kind}/{name}@{source['version']}?checksum=sha256:{source['sha256']}"


def pinned(work, program):
    return {Component(name, source["version"], source["license"], package_url(name, source),
                      tuple(read(work.source(name) / file) for file in source["license_files"]))
            for name, source in SOURCES.items() if program in source.get("programs", ())}


def crates(tools):
    """cargo's metadata also lists the crates of build scripts and of unused features. Its tree does not."""
    found = set()
    for manifest in MANIFESTS:
        listing = tools.run(["cargo", "tree", "--locked", "--edges=normal,no-proc-macro", "--prefix=none",
                             "--manifest-path", manifest], PROJECT, **tools.rust_variables())
        used = set(re.findall(r"^(\S+) v(\S+)", listing, re.M))
        for crate in libraries.crates(tools, manifest)["packages"]:
            name, version = crate["name"], crate["version"]
            if crate["source"] and (name, version) in used:
                if not crate["license"]:
                    raise Failure(f"the crate {name} names no license")
                found.add(Component(name, version, crate["license"].replace("/", " OR "),
                                    f"pkg:cargo/{name}@{quote(version)}",
                                    texts_in(Path(crate["manifest_path"]).parent)))
    return found


def npm_packages(node_modules):
    manifests = {path.parent: json.loads(path.read_text()) for path in node_modules.rglob("package.json")
                 if path.parents[1].name == "node_modules"}
    return {Component(one["name"], one["version"], one["license"], f"pkg:npm/{one['name']}@{one['version']}",
                      texts_in(directory)) for directory, one in manifests.items()}


def of(tools, program):
    return pinned(tools.work, program) | (crates(tools) if program == "enr" else set())


def notices(components):
    """Returns the text that must accompany the programs. Many components share a license file."""
    users = {}
    for component in sorted(components):
        for text in component.texts:
            users.setdefault(text, []).append(component.name)
    lines = ["These programs contain the following components.", ""]
    lines += [f"{one.name} {one.version}: {one.license}" for one in sorted(components)]
    for text, names in users.items():
        lines += ["", "=" * 79, ", ".join(names), "=" * 79, "", text]
    return "\n".join(lines) + "\n"


def bill_of_materials(components, version):
    """Returns a CycloneDX 1.5 document."""
    return json.dumps({
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"component": {"type": "application", "name": "dolc and enr", "version": version}},
        "components": [{"type": "library", "name": one.name, "version": one.version,
                        "licenses": [{"expression": one.license}], "purl": one.purl}
                       for one in sorted(components)]}, indent=1) + "\n"
