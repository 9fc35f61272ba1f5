"""The platforms of a release, and the compilers that build for them on Linux x86-64."""
import os
import shutil
from dataclasses import dataclass

from work import PROJECT, SOURCES

JOBS = len(os.sched_getaffinity(0))


@dataclass(frozen=True)
class Platform:
    system: str
    processor: str
    zig: str  # includes the oldest version of the system that the programs run on
    gnu: str
    rust: str  # empty if enr is not built
    cmake: str
    wheel: str
    node: str  # process.platform and process.arch, as npm and VS Code name a platform
    debian: str = ""

    @property
    def name(self):
        return f"{self.system}-{self.processor}"

    @property
    def programs(self):
        return ["dolc", "enr"] if self.rust else ["dolc"]

    @property
    def suffix(self):
        return ".exe" if self.system == "windows" else ""


PLATFORMS = {platform.name: platform for platform in [
    Platform("linux", "x86_64", "x86_64-linux-gnu.2.28", "x86_64-linux-gnu", "x86_64-unknown-linux-gnu",
             "Linux", "manylinux_2_28_x86_64", "linux-x64", "amd64"),
    Platform("linux", "aarch64", "aarch64-linux-gnu.2.28", "aarch64-linux-gnu", "aarch64-unknown-linux-gnu",
             "Linux", "manylinux_2_28_aarch64", "linux-arm64", "arm64"),
    Platform("macos", "aarch64", "aarch64-macos.13.0", "aarch64-apple-darwin22", "aarch64-apple-darwin",
             "Darwin", "macosx_13_0_arm64", "darwin-arm64"),
    Platform("windows", "x86_64", "x86_64-windows-gnu", "x86_64-w64-mingw32", "",
             "Windows", "win_amd64", "win32-x64"),
]}
BUILD_PLATFORM = PLATFORMS["linux-x86_64"]

# For all C and C++. A call that the oldest supported macOS lacks would crash there.
FLAGS = ["-g0", "-fno-sanitize=undefined", "-fstack-protector-strong", "-ffunction-sections",
         "-fdata-sections", "-Werror=unguarded-availability-new"]

# Rust's `cc` crate names the target in a form that zig cannot parse.
COMPILER = """#!/bin/sh
for argument; do
    shift
    case $argument in --target=*) ;; *) set -- "$@" "$argument" ;; esac
done
exec {zig} {language} -target {target} "$@" {flags}
"""


class Toolchain:
    """Runs commands that build for one platform. They see none of the caller's build settings."""

    def __init__(self, work, platform):
        self.work, self.platform = work, platform
        self.directory = work.directory / platform.name
        self.bin = self.directory / "bin"
        # Everything that changes the compilers' output.
        self.identity = " ".join([SOURCES["zig"]["sha256"], platform.zig, *FLAGS])
        # The programs must not depend on where they were built.
        self.prefix_map = {PROJECT: "/project", work.directory: "/work"}
        self.write_wrappers(work.source("zig") / "ziglang/zig")

    def write_wrappers(self, zig):
        flags = FLAGS + [f"-ffile-prefix-map={path}={name}" for path, name in self.prefix_map.items()]
        scripts = {f"zig-{tool}": f'#!/bin/sh\nexec {zig} {tool} "$@"\n' for tool in ("ar", "ranlib")}
        for language in ("cc", "c++"):
            scripts[f"zig-{language}"] = COMPILER.format(zig=zig, language=language, target=self.platform.zig,
                                                         flags=" ".join(flags))
        self.bin.mkdir(parents=True, exist_ok=True)
        for name, text in scripts.items():
            if not (self.bin / name).exists() or (self.bin / name).read_text() != text:
                (self.bin / name).write_text(text)
                (self.bin / name).chmod(0o755)

    def run(self, command, cwd, **variables):
        kept = {name: value for name, value in os.environ.items()
                if name in ("HOME", "TMPDIR", "SSL_CERT_FILE") or name.lower().endswith("_proxy")}
        environment = dict(kept, PATH=f"{self.bin}:/usr/bin:/bin", LC_ALL="C", TZ="UTC",
                           ZIG_GLOBAL_CACHE_DIR=self.work.directory / "zig-cache",
                           ZIG_LOCAL_CACHE_DIR=self.work.directory / "zig-cache")
        return self.work.run(command, cwd, {name: str(value) for name, value in (environment | variables).items()})

    def rust_variables(self):
        """Returns the environment in which cargo builds for the platform."""
        names = ["rust"] + [name for name in SOURCES if name.startswith("rust-std-")]

        def combine(into):
            for name in names:
                shutil.copytree(self.work.source(name), into, symlinks=True, dirs_exist_ok=True,
                                ignore=shutil.ignore_patterns("info"), copy_function=os.link)
        rust = self.work.once("rust", " ".join(SOURCES[name]["sha256"] for name in names), combine)
        home = os.environ.get("CARGO_HOME", os.path.expanduser("~/.cargo"))
        prefix_map = {home: "/cargo"} | self.prefix_map
        target = self.platform.rust.replace("-", "_")
        return {
            "PATH": f"{self.bin}:{rust}/bin:/usr/bin:/bin", "CARGO_HOME": home,
            "CARGO_BUILD_TARGET": self.platform.rust, "CARGO_TARGET_DIR": self.work.directory / "cargo",
            "CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER": "cc",  # for build scripts
            "RUSTFLAGS": " ".join(f"--remap-path-prefix={path}={name}" for path, name in prefix_map.items()),
            f"CC_{target}": "zig-cc", f"AR_{target}": "zig-ar", f"CFLAGS_{target}": f"-ffile-prefix-map={home}=/cargo",
            "MACOSX_DEPLOYMENT_TARGET": "13.0", "AWS_LC_SYS_NO_JITTER_ENTROPY": "1",  # as in engines/local.mk
        }

    def configure_arguments(self):
        """Autoconf must not run test programs, so it is always told that it is cross-compiling."""
        return [f"--host={self.platform.gnu}", "--build=x86_64-pc-linux-gnu", "CC=zig-cc", "AR=zig-ar",
                "RANLIB=zig-ranlib", "LD=ld", "--disable-shared"]

    def cmake_arguments(self):
        return ["-GNinja", "-Wno-dev", "-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_INSTALL_LIBDIR=lib",
                f"-DCMAKE_SYSTEM_NAME={self.platform.cmake}", f"-DCMAKE_SYSTEM_PROCESSOR={self.platform.processor}",
                f"-DCMAKE_C_COMPILER={self.bin}/zig-cc", f"-DCMAKE_CXX_COMPILER={self.bin}/zig-c++",
                f"-DCMAKE_AR={self.bin}/zig-ar", f"-DCMAKE_RANLIB={self.bin}/zig-ranlib",
                "-DCMAKE_C_FLAGS_RELEASE=-O2", "-DCMAKE_INSTALL_NAME_TOOL=true",
                "-DCMAKE_POSITION_INDEPENDENT_CODE=ON", "-DBUILD_SHARED_LIBS=OFF", "-DBUILD_TESTING=OFF"]
