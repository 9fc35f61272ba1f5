"""Finds the .dol files that `dolc fmt` would change."""
import subprocess

from checks import check, exceptions, files


@check("every source is formatted")
def unformatted():
    paths, folders = files(".", ".dol"), tuple(exceptions("unformatted.txt"))
    for folder in folders:
        if not any(path.startswith(folder) for path in paths):
            yield f"tests/tidy/unformatted.txt: stale entry: {folder}"
    paths = [path for path in paths if not path.startswith(folders)]
    assert paths
    dolc = subprocess.run(["dolc", "fmt", "--check", *paths], capture_output=True, text=True)
    if dolc.returncode:
        yield f"{dolc.stdout}{dolc.stderr}exit code {dolc.returncode}"
