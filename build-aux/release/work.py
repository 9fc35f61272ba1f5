"""The working directory of a release: its downloads, and steps that run only once."""
import hashlib
import shutil
import subprocess
import sys
import tempfile
import time
import tomllib
from pathlib import Path

import downloads

HERE = Path(__file__).resolve().parent
PROJECT = HERE.parents[1]
SOURCES = tomllib.loads((HERE / "sources.toml").read_text())
LOG_LINES_SHOWN = 30


class Failure(Exception):
    """A message for the user, with the cause and the remedy."""


def sha256(path):
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def unpack(archive, into):
    """Extracts an archive into a new directory, without the single directory that may enclose all."""
    into.mkdir(parents=True)
    if archive.suffix == ".whl":
        subprocess.run(["unzip", "-q", archive, "-d", into], check=True)
    elif archive.suffix == ".conda":
        script = 'unzip -p "$1" "pkg-*" | tar -x --zstd -C "$2"'
        subprocess.run(["sh", "-c", script, "sh", archive, into], check=True)
    else:
        subprocess.run(["tar", "-xf", archive, "--no-same-owner", "--strip-components=1", "-C", into],
                       check=True)


class Work:
    def __init__(self, directory):
        self.directory = Path(directory).resolve()
        self.log = self.directory / "release.log"  # receives the output of the running step
        if any(character.isspace() for character in f"{self.directory}{PROJECT}"):
            raise Failure("the libraries cannot be built in a path with spaces; move the directory")

    def download(self, name):
        """Returns the path of a source's archive, after checking it against sources.toml."""
        source = SOURCES[name]
        path = self.directory / "downloads" / downloads.file_name(source["url"])
        if path.exists() and sha256(path) == source["sha256"]:
            return path
        path.parent.mkdir(parents=True, exist_ok=True)
        try:
            downloads.fetch(source["url"], path, find_cargo=lambda: self.source("rust") / "bin/cargo")
            if sha256(path) == source["sha256"]:
                return path
            cause = f"its SHA-256 is {sha256(path)}, not {source['sha256']}"
        except OSError as error:
            cause = error
        path.unlink(missing_ok=True)
        raise Failure(f"cannot download {source['url']}: {cause}. You can also put the file into {path.parent}.")

    def source(self, name):
        """Returns the directory of an unpacked source."""
        def extract(into):
            archive = self.download(name)
            with tempfile.TemporaryDirectory(dir=self.directory) as outer:
                if "inner" in SOURCES[name]:
                    unpack(archive, Path(outer, "outer"))
                    archive = Path(outer, "outer", SOURCES[name]["inner"])
                unpack(archive, into)
        return self.once(f"sources/{name}", SOURCES[name]["sha256"], extract)

    def once(self, name, inputs, make):
        """Returns the directory `name`. Calls `make` with its path to create it, unless that has
        already succeeded with the same `inputs`, a string."""
        directory = self.directory / name
        stamp = self.directory / f"{name}.done"
        digest = hashlib.sha256(inputs.encode()).hexdigest()
        if not (directory.exists() and stamp.exists() and stamp.read_text() == digest):
            stamp.unlink(missing_ok=True)
            shutil.rmtree(directory, ignore_errors=True)
            self.step(name, lambda: make(directory))
            stamp.write_text(digest)
        return directory

    def step(self, name, action):
        """Runs `action`. The output of its commands goes to the file `name`.log."""
        outer, self.log = self.log, self.directory / f"{name}.log"
        self.log.parent.mkdir(parents=True, exist_ok=True)
        self.log.write_bytes(b"")
        print(f"== {name}", file=sys.stderr, flush=True)
        started = time.monotonic()
        action()
        print(f"   {name} took {time.monotonic() - started:.0f} s", file=sys.stderr, flush=True)
        self.log = outer

    def run(self, command, cwd, environment):
        """Returns the command's standard output, which also goes to the log."""
        with open(self.log, "ab") as log:
            done = subprocess.run(list(map(str, command)), cwd=cwd, env=environment, stdout=subprocess.PIPE,
                                  stderr=log, stdin=subprocess.DEVNULL)
            log.write(done.stdout)
        if done.returncode != 0:
            tail = [line[:300] for line in self.log.read_text(errors="replace").splitlines()[-LOG_LINES_SHOWN:]]
            raise Failure("\n".join([f"{command[0]} failed; the end of {self.log} is:", *tail]))
        return done.stdout.decode(errors="replace")
