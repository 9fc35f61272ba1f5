# RUN
# CHECKS: 33
# WAITS: it runs libtool, whose pipelines the simulated kernel cannot schedule
# NEEDS: enr:node
"""Tests libenr against the leader of a three-node cluster."""
import os
import pathlib

from lab import ENR, TIMEOUT_S, enr, run, scenario, until

SOURCE, BUILD = pathlib.Path(os.environ["srcdir"]), pathlib.Path(os.environ["builddir"])

with scenario() as lab:
    client = lab.path("client")
    lab.require("the client builds", run(
        "./libtool", "--silent", "--tag=CC", "--mode=link", *os.environ.get("CC", "cc").split(),
        "-std=c11", "-Wall", "-Wextra", "-Werror", f"-I{SOURCE}/runtime/enr/client",
        SOURCE / "tests/runtime/enr/client/client.c", "libenr.la", "-o", client, cwd=BUILD
    ).succeeds())

    port = lab.port()
    up = lab.spawn(ENR, "dev", "up", "--nodes", 3, "--port", port, "--seconds", 600, "--idle", "--quiet")
    data = lab.require("enr dev up starts", until(lambda: up.result().find("Data directory: (.*)")))
    directories = [f"{data}/node{number}" for number in (1, 2, 3)]
    leader = directories[(int(up.result().find(r"http://127.0.0.1:(\d+)/")) - port) // 2]
    # One node can buy from another only after that.
    lab.require("all nodes know each other", until(
        lambda: enr("members", "--config", f"{leader}/enr.toml").stdout.count("Alive") == 3))
    lab.path("fake").mkdir()
    result = run(client, leader, lab.path("fake"), seconds=5 * TIMEOUT_S)
    print(result.output)  # its own checks
    lab.require("the client runs to its end", result.succeeds())
    lab.verify("all nodes received the broadcast", until(lambda: all(
        enr("status", "--json", "--config", f"{directory}/enr.toml").says('"data":"6100622263"')
        for directory in directories)))
