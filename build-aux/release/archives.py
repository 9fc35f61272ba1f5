"""Writes archives whose bytes depend only on the names and contents of their files."""
import gzip
import io
import tarfile
import time
import zipfile
from dataclasses import dataclass

MODIFIED = 1_700_000_000  # the time of every file


@dataclass(frozen=True)
class File:
    content: bytes
    is_program: bool = False

    @property
    def mode(self):
        return 0o755 if self.is_program else 0o644


def text(content):
    return File(content.encode())


def tree(directory, into, patterns=("*",)):
    """Returns the matching files below a directory, by their paths below `into`."""
    return {f"{into}/{path.relative_to(directory)}": File(path.read_bytes())
            for pattern in patterns for path in directory.rglob(pattern) if path.is_file()}


def below(directory, files):
    return {f"{directory}/{name}": file for name, file in files.items()}


def write_tar(path, files):
    with open(path, "wb") as raw, gzip.GzipFile("", "wb", fileobj=raw, mtime=0) as packed, \
            tarfile.open(fileobj=packed, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, file in sorted(files.items()):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode, entry.mtime = len(file.content), file.mode, MODIFIED
            archive.addfile(entry, io.BytesIO(file.content))


def write_zip(path, files):
    """Keeps the order of `files`, because a wheel should end with its metadata."""
    with zipfile.ZipFile(path, "w") as archive:
        for name, file in files.items():
            entry = zipfile.ZipInfo(name, time.gmtime(MODIFIED)[:6])
            entry.external_attr = (0o100000 | file.mode) << 16
            archive.writestr(entry, file.content, zipfile.ZIP_DEFLATED)
