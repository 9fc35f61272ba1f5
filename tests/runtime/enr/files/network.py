# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""Files on whole nodes: transfers, damaged copies, crashes and repair. large.sh uses 1 GiB. $FILE_MB
is the size of the file in the first check."""
import os
import resource

from files.stores import (MB, Origin, await_file, await_holders, corrupt, hash_of, listed,
                          make_file, output_of, refused, run, settings, start_command, store_of)
from lab import check, expect, main, until

SIZE = int(os.environ.get("FILE_MB", "8")) * MB + 12345


def received(node):
    return node.metric("file_received_bytes_total")


def await_progress(node, name, size):
    await_file(node, name, lambda file: file["path"] or file["transfer"]["received"] >= size, "no progress")


@check
def one_download_reaches_four_nodes_despite_a_liar_and_two_crashes(lab):
    # A node without a disk budget gets the file only after it has been started with one.
    first = lab.found(settings())
    second = lab.member(first, settings())
    third, fourth = (lab.member(first, settings(disk_mb=0)) for _ in range(2))
    path, digest = make_file(lab, "model.gguf", SIZE)
    origin = Origin(lab, path)
    run(first, "add", origin.url + "/model.gguf", "--copies", "2")
    await_holders(second, "model.gguf", 2)
    refused(third, "raise budget.disk_mb", "get", "model.gguf")
    refused(third, "only an admin", "remove", "model.gguf")

    def restart(node, **values):
        node.stop()
        node.write("enr.toml", node.read("enr.toml").decode().split("\n[files]")[0] + settings(**values))
        node.start()

    # The second node lies in each chunk. It finds that out, and replaces its copy.
    corrupt(listed(second, "model.gguf")["path"], range(0, SIZE, 256 << 10))
    restart(first, bandwidth_kb_per_s=SIZE // 4096)
    restart(third, repair_kb_per_s=1)
    await_holders(third, "model.gguf", 2)
    expect(hash_of(run(third, "get", "model.gguf")) == digest, "the third node has a wrong copy")
    expect(third.metric("file_wrong_chunks_total") >= 1 and "file.wrong_chunk" in third.log(), "nobody has lied")
    expect("file.damaged" in second.log(), "the liar was not told")
    expect(hash_of(run(second, "get", "model.gguf")) == digest, "the damaged copy was not replaced")

    # The fourth node is killed in the middle. After its restart, one of its sources is.
    restart(first)
    restart(fourth, bandwidth_kb_per_s=SIZE // 1024 // 12, repair_kb_per_s=1)
    await_holders(fourth, "model.gguf", 3)
    command = start_command(fourth, "get", "model.gguf")
    await_progress(fourth, "model.gguf", SIZE // 4)
    sources = listed(fourth, "model.gguf")["transfer"]["sources"]
    fourth.kill()
    command.communicate()
    expect(len(sources) == 3 and command.returncode, f"sources: {sources}; exit status {command.returncode}")
    expect(digest not in store_of(fourth), "an incomplete copy has the file's name")
    fourth.start()
    await_holders(fourth, "model.gguf", 3)
    command = start_command(fourth, "get", "model.gguf")
    await_progress(fourth, "model.gguf", SIZE // 2)
    first.kill()
    expect(hash_of(output_of(command)) == digest, "the fourth node has a wrong copy")
    expect(origin.sent == SIZE and len(origin.requests) == 1, f"the origin has sent {origin.sent} bytes")


@check
def a_download_resumes_and_a_failed_write_leaves_nothing(lab):
    first = lab.found(settings())
    second = lab.member(first, settings(bandwidth_kb_per_s=512, repair_kb_per_s=1))
    resource.prlimit(second.process.pid, resource.RLIMIT_FSIZE, (3 * MB, 3 * MB))
    path, digest = make_file(lab, "a", 4 * MB)
    run(first, "add", path, "--copies", "1")
    await_holders(second, "a", 1)
    refused(second, "File too large", "get", "a")
    expect(until(lambda: not store_of(second)), lambda: f"files are left: {store_of(second)}")

    second.kill()
    second.start()
    command = start_command(second, "get", "a")
    await_progress(second, "a", MB)
    second.kill()
    command.communicate()
    second.start()
    expect(hash_of(run(second, "get", "a")) == digest, "wrong copy")
    expect(0 < received(second) <= 3 * MB, f"{received(second)} bytes were fetched after the restart")

    corrupt(listed(second, "a")["path"], [0])
    expect(hash_of(run(second, "get", "a", "-o", path + ".copy")) == digest, "a damaged copy was written out")


@check
def a_lost_copy_is_replaced_and_a_removal_reaches_all_nodes(lab):
    first = lab.found(settings(grace_s=1))
    nodes = [first] + [lab.member(first, settings(grace_s=1)) for _ in range(2)]
    expect(until(lambda: all(a.accepts(b) for a in nodes for b in nodes)), "the nodes do not connect")
    run(first, "add", make_file(lab, "other", 1)[0])
    await_holders(first, "other", 3)

    # Two thirds of all files are kept by the first node and one other, and so are missing on the third.
    for name in (f"f{i}" for i in range(60)):
        path, digest = make_file(lab, name, 1000)
        run(first, "add", path, "--copies", "2")
        assignees = listed(first, name)["assignees"]
        if first.status()["name"] in assignees:
            break
    victim, spare = sorted(nodes[1:], key=lambda node: node.status()["name"] not in assignees)
    await_holders(spare, name, 2)
    expect(not listed(spare, name)["path"], "a node has a copy that it should not keep")
    victim.kill()
    await_file(spare, name, lambda file: file["path"], "the copy is not replaced")
    expect(hash_of(listed(spare, name)["path"]) == digest, "wrong copy")

    run(first, "remove", "--purge", name)
    victim.start()
    expect(until(lambda: not any(digest in file for node in nodes for file in store_of(node))), "a copy is left")


main()
