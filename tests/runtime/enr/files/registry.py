# RUN
# CHECKS: 2
# SIMULATED
# NEEDS: enr:gateway
"""The list of files agrees with the copies on the disks."""
from files.stores import hash_of, make_file, run, store_of
from lab import check, expect, main, until


@check
def many_files_are_listed_copied_and_kept(lab):
    """Descending names and random hashes turn both maps of the registry into trees."""
    first = lab.found()
    files = {name: make_file(lab, name, 100) for name in (f"f{i:03}" for i in range(100, 0, -1))}
    for path, _ in files.values():
        run(first, "add", path)
    digests = {name: digest for name, (_, digest) in files.items()}
    expect({file["name"]: file["sha256"] for file in first.json("file", "list")["files"]} == digests, "a wrong list")
    for name in list(files)[::25]:
        run(first, "add", files[name][0], "--name", "twin")
        run(first, "remove", "twin", "--purge")
        expect(hash_of(run(first, "get", name)) == digests[name], "a purge has deleted the content of another name")
    second = lab.member(first)
    expect(until(lambda: set(digests.values()) <= set(store_of(second))), "a new member does not copy all files")


@check
def a_purge_by_hash_spares_the_other_versions(lab):
    nodes = first, second = lab.network(2)
    versions = [make_file(lab, name, 100) for name in "abc"]
    oldest, older, current = digests = [digest for _, digest in versions]
    for path, digest in versions:
        run(first, "add", path, "--name", "taxes")
        expect(until(lambda: digest in store_of(second)), "no copy")
        if digest != current:
            run(first, "remove", "taxes")
    for purged, kept in (older, {oldest, current}), (current, {oldest}):
        run(first, "remove", "sha256:" + purged, "--purge")
        expect(until(lambda: purged not in store_of(first) + store_of(second)), "a copy is left")
        first.let_run(10)
        expect(all(set(digests) & set(store_of(node)) == kept for node in nodes), "another version is lost")
    run(first, "restore", "taxes")
    expect(hash_of(run(first, "get", "taxes")) == oldest, "a wrong version is restored")


main()
