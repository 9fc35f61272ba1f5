"""Downloads a file from a registry. The server is the one that the machine is configured for, which may be a
mirror. The caller verifies the file."""
import os
import re
import shutil
import subprocess
import sys
import urllib.request
from pathlib import Path

# For each registry with plain URLs: the variable that overrides its address, the command that prints the
# address otherwise, and the path to append to the printed address.
SERVERS = {
    "debian": ("MIRROR", ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian",
                          "Codename: bookworm"], ""),
    "npm": ("npm_config_registry", ["npm", "config", "get", "registry"], ""),
    "conda-forge": ("CONDA_FORGE", ["micromamba", "config", "list", "channel_alias"], "/conda-forge"),
}


def file_name(url):
    return re.split("[:/]", url)[-1]


def output_of(*command):
    done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise OSError(f"{command[0]} failed: {done.stderr.strip()}")
    return done.stdout


def server(registry):
    variable, command, suffix = SERVERS[registry]
    if os.environ.get(variable):
        return os.environ[variable].rstrip("/")
    found = shutil.which(command[0]) and re.search(r"\S+://\S+", output_of(*command))
    if not found:
        raise OSError(f"its server is unknown; install and configure {command[0]}, or set {variable}")
    return found[0].rstrip("/") + suffix


def fetch_wheel(target):
    name, version = target.name.split("-")[:2]
    output_of(sys.executable, "-m", "pip", "download", "--no-deps", "--only-binary=:all:", "--dest", target.parent,
              f"{name}=={version}")


def fetch_crate(target, cargo):
    """`cargo info` leaves the crate in cargo's cache, without its dependencies."""
    name, version = re.fullmatch(r"(.+?)-(\d+\.\d+\.\d+).*", target.name).groups()
    output_of(cargo, "info", "--registry=crates-io", f"{name}@{version}")
    home = Path(os.environ.get("CARGO_HOME") or Path.home() / ".cargo")
    for cached in home.glob(f"registry/cache/*/{target.name}"):
        shutil.copyfile(cached, target)


def fetch(url, target, find_cargo=None):
    """Writes the file at `url`, in the form of sources.toml, to `target`. For a crate, `find_cargo` must return
    the path of cargo. Raises OSError on failure."""
    registry, _, path = url.partition(":")
    if registry == "pypi":
        fetch_wheel(target)
    elif registry == "cargo":
        fetch_crate(target, find_cargo())
    else:
        urllib.request.urlretrieve(f"{server(registry)}/{path}", target)
