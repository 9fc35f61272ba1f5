"""How each third-party library is built. A recipe gets a toolchain, the unpacked source, and a new
directory in which it leaves include/ and lib/."""
import inspect
import json
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from toolchain import JOBS
from work import PROJECT, SOURCES

ENGINES = PROJECT / "runtime/enr/base/engines/Cargo.toml"


def cmake(tools, source, out, *options):
    build = out / "build"
    tools.run(["cmake", "-S", source, "-B", build, f"-DCMAKE_INSTALL_PREFIX={out}",
               *tools.cmake_arguments(), *options], out)
    tools.run(["ninja", f"-j{JOBS}", "install"], build)


def autotools(tools, source, out, *options):
    build = out / "build"
    build.mkdir()
    tools.run([source / "configure", f"--prefix={out}", *tools.configure_arguments(), "--with-pic",
               "--disable-dependency-tracking", "CFLAGS=-O2", *options], build)
    tools.run(["make", f"-j{JOBS}", "install"], build)


def compile_files(tools, out, name, files, flags, headers):
    """For a library that needs no configuration. `headers` maps a name below include/ to a file."""
    for directory in ("build", "lib"):
        (out / directory).mkdir(exist_ok=True)
    objects = [out / "build" / f"{file.stem}.o" for file in files]

    def compile_one(file, target):
        tools.run(["zig-cc" if file.suffix == ".c" else "zig-c++", "-O2", "-fPIC", "-w", *flags, "-c", file,
                   "-o", target], out)
    with ThreadPoolExecutor(JOBS) as pool:
        list(pool.map(compile_one, files, objects))
    tools.run(["zig-ar", "rcs", out / "lib" / f"lib{name}.a", *objects], out)
    for header, file in headers.items():
        (out / "include" / header).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, out / "include" / header)


# ---- for dolc ----

def libyaml(tools, source, out):
    major, minor, patch = (version := SOURCES["libyaml"]["version"]).split(".")
    flags = [f"-I{source}/include", "-DYAML_DECLARE_STATIC", f"-DYAML_VERSION_MAJOR={major}",
             f"-DYAML_VERSION_MINOR={minor}", f"-DYAML_VERSION_PATCH={patch}", f'-DYAML_VERSION_STRING="{version}"']
    compile_files(tools, out, "yaml", sorted(source.glob("src/*.c")), flags, {"yaml.h": source / "include/yaml.h"})


def binaryen(tools, source, out):
    # Version 108 relies on headers that a current libc++ no longer includes indirectly.
    headers = " ".join(f"-include {name}" for name in ("algorithm", "cstdint", "cstdlib", "exception", "iterator"))
    cmake(tools, source, out, "-DBUILD_STATIC_LIB=ON", "-DBUILD_TOOLS=OFF", "-DBUILD_TESTS=OFF",
          "-DBUILD_LLVM_DWARF=OFF", "-DENABLE_WERROR=OFF", "-DBYN_ENABLE_ASSERTIONS=OFF",
          "-DCMAKE_OSX_DEPLOYMENT_TARGET=13.0", f"-DCMAKE_CXX_FLAGS=-w {headers}")


# ---- for enr ----

def crates(tools, manifest):
    """Returns cargo's description of the crates that a manifest needs on the platform."""
    output = tools.run(["cargo", "metadata", "--format-version=1", "--locked", "--manifest-path", manifest,
                        "--filter-platform", tools.platform.rust], PROJECT, **tools.rust_variables())
    return json.loads(output)


def aws_lc(tools):
    """The Rust code contains AWS-LC's libcrypto. curl and NATS get its libssl, from the same crate, so
    that enr has a single implementation of cryptography for TLS."""
    crate = next(one for one in crates(tools, ENGINES)["packages"] if one["name"] == "aws-lc-sys")
    source = Path(crate["manifest_path"]).parent
    prefix = "aws_lc_" + crate["version"].replace(".", "_")

    def build(out):
        messages = tools.run(["cargo", "build", "--release", "--locked", "--manifest-path", ENGINES,
                              "--message-format=json"], PROJECT, **tools.rust_variables())
        built = next(Path(message["out_dir"]) for message in map(json.loads, messages.splitlines())
                     if message.get("package_id") == crate["id"] and "out_dir" in message)
        shutil.copytree(built / "include", out / "include")
        base = out / "include/openssl/base.h"
        base.write_text(f"#define BORINGSSL_PREFIX {prefix}\n{base.read_text()}")
        files = [file for file in sorted(source.glob("aws-lc/ssl/*.c*")) if not file.stem.endswith("_test")]
        compile_files(tools, out, "ssl", files, [f"-I{out}/include", "-DBORINGSSL_IMPLEMENTATION", "-D_GNU_SOURCE",
                                                 "-fno-exceptions", "-fno-rtti", f"-ffile-prefix-map={source}=."], {})
        shutil.copy(built / f"lib{prefix}_crypto.a", out / "lib/libcrypto.a")
    inputs = tools.identity + prefix + inspect.getsource(aws_lc)
    return tools.work.once(f"{tools.platform.name}/aws-lc", inputs, build)


def openssl_arguments(tools):
    directory = aws_lc(tools)
    return [f"-DOPENSSL_INCLUDE_DIR={directory}/include", f"-DOPENSSL_SSL_LIBRARY={directory}/lib/libssl.a",
            f"-DOPENSSL_CRYPTO_LIBRARY={directory}/lib/libcrypto.a", "-DCMAKE_C_STANDARD_LIBRARIES=-lc++"]


def without_frameworks(tools, out):
    """zig has none of Apple's frameworks. curl uses one only to reach IPv4 literals through NAT64."""
    if tools.platform.system != "macos":
        return []
    header = out / "build/stubs/SystemConfiguration/SCDynamicStoreCopySpecific.h"
    header.parent.mkdir(parents=True)
    header.write_text("typedef void *CFDictionaryRef;\n#define SCDynamicStoreCopyProxies(store) NULL\n"
                      "#define CFRelease(object)\n")
    return ["-DCMAKE_SYSTEM_NAME=FreeBSD", f"-DCMAKE_C_FLAGS=-I{out}/build/stubs", "-DHAVE_PIPE2=0"]


def curl(tools, source, out):
    unused = ["CURL_USE_LIBPSL", "CURL_USE_LIBSSH2", "CURL_USE_PKGCONFIG", "CURL_ZLIB", "CURL_BROTLI", "CURL_ZSTD",
              "USE_LIBIDN2", "USE_NGHTTP2", "BUILD_CURL_EXE", "BUILD_EXAMPLES", "BUILD_LIBCURL_DOCS",
              "BUILD_MISC_DOCS", "ENABLE_CURL_MANUAL", "PICKY_COMPILER"]
    # enr finds the certificates at run time.
    cmake(tools, source / "curl", out, *openssl_arguments(tools), *(f"-D{name}=OFF" for name in unused),
          "-DHTTP_ONLY=ON", "-DCURL_CA_BUNDLE=none", "-DCURL_CA_PATH=none",
          "-DCMAKE_DISABLE_FIND_PACKAGE_Perl=ON", *without_frameworks(tools, out))


def libmicrohttpd(tools, source, out):
    unused = "https doc examples tools curl bauth dauth postprocessor httpupgrade nls".split()
    autotools(tools, source, out, *(f"--disable-{name}" for name in unused))


def libsodium(tools, source, out):
    autotools(tools, source, out)


def libuv(tools, source, out):
    cmake(tools, source, out, "-DLIBUV_BUILD_SHARED=OFF")


def nats(tools, source, out):
    system = "DARWIN" if tools.platform.system == "macos" else "LINUX"
    flags = [f"-I{source}/src", f"-I{aws_lc(tools)}/include", f"-D{system}", "-D_GNU_SOURCE", "-D_REENTRANT",
             "-DNATS_HAS_TLS", "-DNATS_USE_OPENSSL_1_1", "-DNATS_FORCE_HOST_VERIFICATION", "-DNATS_NO_SPIN",
             "-DSSL_verify_cb=X509_STORE_CTX_verify_cb"]  # AWS-LC has only the second name
    files = [file for folder in ("src", "src/glib", "src/unix") for file in sorted(source.glob(f"{folder}/*.c"))]
    compile_files(tools, out, "nats", files, flags,
                  {f"nats/{name}": source / "src" / name for name in ("nats.h", "status.h", "version.h")})


def qrcodegen(tools, source, out):
    compile_files(tools, out, "qrcodegen", [source / "c/qrcodegen.c"], [],
                  {"qrcodegen/qrcodegen.h": source / "c/qrcodegen.h"})


def sqlite(tools, source, out):
    compile_files(tools, out, "sqlite3", [source / "sqlite3/sqlite3.c"],
                  ["-DSQLITE_ENABLE_FTS5", "-DSQLITE_OMIT_LOAD_EXTENSION", "-DHAVE_USLEEP", "-DHAVE_FDATASYNC"
                   if tools.platform.system == "linux" else "-DSQLITE_ENABLE_LOCKING_STYLE=0"],
                  {"sqlite3.h": source / "sqlite3/sqlite3.h"})


RECIPES = {"dolc": [binaryen, libyaml],
           "enr": [curl, libmicrohttpd, libsodium, libuv, nats, qrcodegen, sqlite]}


def library(tools, recipe):
    """Builds a library unless it is up to date, and returns its directory."""
    name = recipe.__name__

    def build(out):
        out.mkdir()
        recipe(tools, tools.work.source(name), out)
        shutil.rmtree(out / "build", ignore_errors=True)
    inputs = tools.identity + SOURCES[name]["sha256"] + inspect.getsource(recipe)
    return tools.work.once(f"{tools.platform.name}/{name}", inputs, build)
