"""Packs the VS Code extension with the dolc of one platform."""
import base64
import hashlib
import json
from xml.sax.saxutils import escape

import downloads
from archives import below, text, tree, write_zip
from packages import VERSION, standard_library
from work import PROJECT, Failure, unpack

SOURCE = PROJECT / "editors/vscode"

MANIFEST = """<?xml version="1.0" encoding="utf-8"?>
<PackageManifest Version="2.0.0" xmlns="http://schemas.microsoft.com/developer/vsx-schema/2011">
  <Metadata>
    <Identity Language="en-US" Id="{name}" Version="{version}" Publisher="{publisher}" TargetPlatform="{platform}"/>
    <DisplayName>{displayName}</DisplayName>
    <Description xml:space="preserve">{description}</Description>
    <Properties><Property Id="Microsoft.VisualStudio.Code.Engine" Value="{engines[vscode]}"/></Properties>
  </Metadata>
  <Installation><InstallationTarget Id="Microsoft.VisualStudio.Code"/></Installation>
  <Dependencies/>
  <Assets>
    <Asset Type="Microsoft.VisualStudio.Code.Manifest" Path="extension/package.json" Addressable="true"/>
  </Assets>
</PackageManifest>
"""
CONTENT_TYPES = """<?xml version="1.0" encoding="utf-8"?>
<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
  <Default Extension=".json" ContentType="application/json"/>
  <Default Extension=".vsixmanifest" ContentType="text/xml"/>
</Types>
"""


def dependencies(work):
    """Returns a directory with the node_modules that package-lock.json pins for running the extension."""
    lock = (SOURCE / "package-lock.json").read_text()

    def download(into):
        into.mkdir()
        for path, entry in json.loads(lock)["packages"].items():
            if not path or entry.get("dev"):
                continue
            name, archive = path.rsplit("node_modules/", 1)[1], into / "package.tgz"
            downloads.fetch(f"npm:{name}/-/{name}-{entry['version']}.tgz", archive)
            if "sha512-" + base64.b64encode(hashlib.sha512(archive.read_bytes()).digest()).decode() != entry["integrity"]:
                raise Failure(f"the npm package {name} does not match {SOURCE}/package-lock.json")
            unpack(archive, into / path)
    return work.once("sources/extension", lock, download) / "node_modules"


def pack(build, output):
    package = json.loads((SOURCE / "package.json").read_text())
    if package["version"] != VERSION:
        raise Failure(f"{SOURCE}/package.json does not have the version {VERSION}")
    files = tree(dependencies(build.tools.work), "node_modules", ("*.js", "package.json", "*.sh", "[Ll][Ii][Cc][Ee]*"))
    for folder in ("snippets", "src", "syntaxes"):
        files |= tree(SOURCE / folder, folder)
    for name in ("package.json", "language-configuration.json", "README.md"):
        files[name] = text((SOURCE / name).read_text())
    files |= {f"bin/dolc{build.platform.suffix}": build.program("dolc"), **standard_library("bin"), **build.legal("dolc")}
    manifest = MANIFEST.format(**package | {"description": escape(package["description"])}, platform=build.platform.node)
    write_zip(output / f"dol-{VERSION}-{build.platform.node}.vsix",
              {"extension.vsixmanifest": text(manifest), "[Content_Types].xml": text(CONTENT_TYPES),
               **below("extension", dict(sorted(files.items())))})
