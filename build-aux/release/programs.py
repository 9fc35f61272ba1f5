"""Builds dolc and enr for a platform, with the project's own configure and Makefile."""
import re
import struct

import libraries
from toolchain import BUILD_PLATFORM, JOBS
from work import HERE, PROJECT, Failure, sha256


def resource(kind, name, content):
    """Returns an entry of a .res file; see RESOURCEHEADER in Microsoft's documentation."""
    return struct.pack("<IIHHHH16x", len(content), 32, 0xFFFF, kind, 0xFFFF, name) + content + bytes(-len(content) % 4)


def windows_resources(tools):
    """Returns the flags that link the manifest into the program."""
    manifest, own = 24, 1  # RT_MANIFEST and CREATEPROCESS_MANIFEST_RESOURCE_ID
    path = tools.directory / "dolc.res"
    path.write_bytes(resource(0, 0, b"") + resource(manifest, own, (HERE / "dolc.manifest").read_bytes()))
    return [f"-Wc,{path}"]


def configure_arguments(tools):
    platform = tools.platform
    built = [libraries.library(tools, recipe) for program in platform.programs
             for recipe in libraries.RECIPES[program]]
    arguments = ["--with-binaryen", "--with-libyaml", "--without-llvm", "--enable-linked-libraries",
                 "--disable-ccache", "CFLAGS=-O2 -UNDEBUG"]
    link = ["-s", "-Wl,-dead_strip" if platform.system == "macos" else "-Wl,--gc-sections"]
    if platform.system == "linux":
        link.append(f"-Wl,--version-script={HERE}/exports.map")
    if platform.system == "windows":
        arguments += ["--with-consensus=no", "--disable-hardening", "LIBS=-lc++"]
    else:
        built.append(libraries.aws_lc(tools))
        scripts = f"{tools.work.source('marked')} {tools.work.source('dompurify')}/dist"
        arguments += ["--with-node", "--with-gateway", "--with-spirits", f"SCRIPT_DIRS={scripts}",
                      "LIBS=-lssl -lcrypto -lc++ -lunwind -lpthread"]
    if platform != BUILD_PLATFORM:
        arguments.append(f"DOLC_FOR_BUILD={tools.work.directory / BUILD_PLATFORM.name}/build/dolc")
    include = [f"-isystem {directory}/include" for directory in built]
    return [*tools.configure_arguments(), *arguments,
            "CPPFLAGS=" + " ".join([*include, "-DYAML_DECLARE_STATIC"]),
            "LDFLAGS=" + " ".join(link + [f"-L{directory}/lib" for directory in built])]


def require_all_parts(build):
    """configure leaves out what it cannot find, but a release must be complete."""
    makefile = (build / "Makefile").read_text()
    for part in ("NATS", "CHAT", "QR"):
        if not re.search(rf"^am__append_\d+ = -DENR_{part}$", makefile, re.M):
            raise Failure(f"enr would lack its part {part}; see {build}/config.log")


def build(tools):
    """Returns the build directory."""
    platform, work = tools.platform, tools.work
    # Generated code names its sources by the path that leads to them, so that must be relative.
    link = work.directory / "project"
    link.unlink(missing_ok=True)
    link.symlink_to(PROJECT)
    arguments = configure_arguments(tools)
    variables = tools.rust_variables() if platform.rust else {}

    def configure(directory):
        directory.mkdir()
        tools.run(["../../project/configure", *arguments], directory, **variables)
        if platform.rust:
            require_all_parts(directory)
    # make does not track the libraries or the compiler.
    stamps = sorted(stamp for stamp in tools.directory.glob("*.done") if stamp.stem != "build")
    inputs = " ".join([tools.identity, str(PROJECT), *arguments, *map(sha256, stamps)])
    directory = work.once(f"{platform.name}/build", inputs, configure)
    goals = ["libdol.la", *(program + platform.suffix for program in platform.programs)]
    if platform.system == "windows":
        goals.append("dolc_LDADD=libdolc-core.la " + " ".join(windows_resources(tools)))
    work.step(f"{platform.name}/make", lambda: tools.run(["make", "--keep-going", f"-j{JOBS}", *goals], directory, **variables))
    return directory
