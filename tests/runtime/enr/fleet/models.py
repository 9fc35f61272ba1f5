# RUN
# CHECKS: 7
# SIMULATED
# NEEDS: enr:gateway
"""Names, devices and loading on demand. A stub replaces llama.cpp and Ollama."""
import concurrent.futures
import json
import os
import pathlib
import re

from fleet import headers
from fleet.hub import Hub
from inference import ask
from inference.machines import HALF_MB, WHOLE_MB, await_fleet, await_placements, declare, install, machine, model_of
from keys.clients import add_key, bearer, fails, succeeds
from lab import check, enr, expect, main, models, needs_linux, request, until


def head_of(node):
    return pathlib.Path("/proc", re.findall(r"inference\.head_started: .*?\(pid (\d+)\)", node.log())[-1])


def command_of(node):
    return (head_of(node) / "cmdline").read_text().replace("\0", " ")


def answer(node, model):
    return "".join(ask.tokens(node.gateway, model))


@check
def a_repository_gives_parts_and_a_projector_and_is_checked_first(lab):
    install(lab)
    root = pathlib.Path(lab.directory, "repository")
    (root / "Q4_K_M").mkdir(parents=True)
    for part in 0, 1:
        models.write_model(root / f"Q4_K_M/m-Q4_K_M-0000{part + 1}-of-00002.gguf", range(3 * part, 3 * part + 3),
                           {"split.count": 2, "split.no": part})
    models.write_model(root / "mmproj-F16.gguf", [], {"clip.has_vision_encoder": 1})
    headers.write(root / "m-Q8_0.gguf", *headers.MODELS["dense-70b"]())
    node, hub = machine(lab, WHOLE_MB), Hub(root)
    os.environ["HF_ENDPOINT"] = hub.url
    await_fleet(lab)

    result = node.enr("run", "o/r:Q8_0", "--detach")
    expect(result.returncode == 1 and "smaller quantizations: Q4_K_M" in result.stderr, result.output)
    expect(hub.sent["m-Q8_0.gguf"] < 64 << 20 and not node.json("fleet")["models"], "it was downloaded")
    fails(node.enr("run", "o/r:Q2_K"), "Q8_0 (")
    fails(node.enr("run", root / "mmproj-F16.gguf"), "it is a projector")
    fails(node.enr("run", "o/r", "--option", "log-file=x"), "the options are temp")
    fails(node.enr("run", "o/r", "--option", "temp=hot"), "expected a number")

    succeeds(node.enr("run", "hf.co/o/r:Q4_K_M", "--option", "temp=0.2", "--detach"))
    expect(re.search(r"--model \S*00001-of-00002.gguf .*--mmproj \S+ --temp 0.2 ", command_of(node)), command_of(node))
    second = head_of(node) / "cwd/model-00002-of-00002.gguf"
    expect(second.is_symlink() and answer(node, "o/r:Q4_K_M"), "the parts do not reach the server")
    result = node.enr("run", "o/r", "--name", "long", "--context", 8192, "--detach")
    expect("cannot run" in result.stderr and "context of 4096" in result.stderr, result.output)
    fails(node.enr("file", "remove", "m-Q4_K_M-00002-of-00002.gguf"), "needs")


@check
def a_new_node_finds_the_programs_and_their_figures_count(lab):
    needs_linux()  # llama-fit-params runs only in a sandbox
    install(lab)
    fit = pathlib.Path(lab.directory, "llama-fit-params")
    fit.write_text('#!/bin/sh\nhead -c 4 "$2" >/dev/null && echo Host 1 500 7\n')
    fit.chmod(0o755)
    path = {"PATH": lab.directory + ":" + os.environ["PATH"]}
    succeeds(enr("init", "--data-dir", lab.directory + "/new", "--run-models", environment=path))
    text = pathlib.Path(lab.directory, "new/enr.toml").read_text()
    expect(f'server = "{lab.directory}/llama-server"' in text and "ollama = true" in text, text)
    node, manifest = machine(lab, WHOLE_MB), pathlib.Path(lab.directory, "fleet.toml")
    manifest.write_text('[[models]]\nname = "m"\nfile = "m.gguf"\n')
    succeeds(node.enr("apply", manifest, environment=path))
    expect(model_of(node)["memory_mb"] == 32 + 500 + 7 + 1, str(model_of(node)))


@check
def cards_and_versions_come_from_the_engine(lab):
    install(lab)
    report = pathlib.Path(lab.directory, "llama-server.report")
    report.write_text("version: 9222 (a)\nAvailable devices:\n  CUDA0: RTX (80 MiB, 80 MiB free)\n"
                      "  CUDA1: RTX (80 MiB, 80 MiB free)")
    first = machine(lab, 70)
    await_fleet(lab)
    declare(lab)
    await_placements(lab)
    expect("2 layers on CUDA0, 2 layers on CUDA1, 2 layers on the CPU" in first.enr("fleet").stdout
           and "--device CUDA0,CUDA1 --gpu-layers 5 --tensor-split 2,3 " in command_of(first), command_of(first))

    report.write_text("version: 9300 (b)")
    machine(lab, 170)
    await_fleet(lab)
    declare(lab, context=8192, max_latency_ms=60_000)
    expect(until(lambda: model_of(first)["reason"] == "VersionMismatch"), lambda: str(model_of(first)))
    expect(re.search(r"Install llama.cpp 9\d+ \(.\), as on n., on n., which has 9", first.enr("doctor").output),
           "enr doctor does not say what to install")
    expect(answer(first, "m"), "the working version has been stopped")
    result = first.enr("wait", "--model", "m", "--timeout", 1)
    expect(result.returncode == 1 and "not ready" in result.stderr, result.output)


@check
def three_models_that_fit_one_at_a_time_answer_interleaved_requests(lab):
    install(lab)
    host = machine(lab, WHOLE_MB)
    await_fleet(lab)
    port = lab.port()
    guest = lab.member(host, f'[gateway]\naddress = "127.0.0.1:{port}"\ndiscover_ports = []\n', rights=["--guest"])
    guest.gateway, expected = port, {}
    for name in "abc":
        models.write_model(path := pathlib.Path(lab.directory, name + ".gguf"))
        succeeds(host.enr("run", path, "--detach"))
        expected[name] = answer(host, name)
    expect(until(lambda: guest.enr("models").stdout.count("on demand") == 2), lambda: guest.enr("models").output)
    with concurrent.futures.ThreadPoolExecutor(15) as pool:
        names = "abc" * 10
        answers = list(pool.map(answer, [host, guest] * 15, names))
    expect(answers == [expected[name] for name in names] and len(set(answers)) == 3, "an answer is wrong")
    expect("inference.failed" not in host.log(), "a model has failed")


@check
def an_idle_model_is_unloaded_but_no_answer_is_cut(lab):
    install(lab)
    node = machine(lab, WHOLE_MB)
    await_fleet(lab)
    declare(lab, keep_alive="5s")
    expect(answer(node, "m"), "the first request fails")
    expect(until(lambda: model_of(node)["reason"] == "Idle" and model_of(node)["ready"]), lambda: str(model_of(node)))
    succeeds(node.enr("wait", "--model", "m"))
    stop = request(node.gateway, "POST", "/api/generate", json.dumps({"model": "m", "keep_alive": "0s"}))
    expect(stop[0] == 400 and b"enr run --stop m" in stop[1], f"`ollama stop` gets {stop}")
    expected = answer(node, "m")

    lab.pause.touch()
    stream = filter(None, ask.tokens(node.gateway, "m"))
    text, head = next(stream), head_of(node)
    models.write_model(lab.model)
    declare(lab)
    expect(until(lambda: not any(one["providers"] for one in node.status()["gateway"]["models"])),
           "the old version does not make room")
    expect(head.exists(), "a running answer is cut")
    lab.pause.unlink()
    expect(text + "".join(stream) == expected, "the answer has changed")
    succeeds(node.enr("wait", "--model", "m"))
    expect(answer(node, "m") != expected, "enr wait has accepted the old version")


@check
def a_worker_drops_damaged_weights(lab):
    install(lab)
    cache = pathlib.Path(lab.directory, "cache/rpc")
    cache.mkdir(parents=True)
    # The FNV-1a hashes of "foobar" and of "foo".
    whole, cut = cache / "85944171f73967e8", cache / "dcb27518fed9d577"
    whole.write_text("foobar")
    cut.write_text("fo")
    machine(lab, HALF_MB, f'cache_directory = "{cache.parent}"')
    expect(until(lambda: not cut.exists() and whole.stat().st_mode & 0o777 == 0o444), "the cache is not checked")


@check
def an_admin_pulls_a_model_to_another_machine(lab):
    def pull(call):
        if call.path != "/api/pull":
            return models.fine(call)
        if call.body["model"] == "cut":
            return call.stream([b'{"status":"pulling"}\n'], end=False) or call.die()
        call.server.models.append(call.body["model"] + ":latest")
        return call.stream([b'{"status":"pulling","total":9,"completed":1}\n', b'{"status":"success"}\n'])
    ollama, ports = models.Stub(pull, models=[]), [lab.port(), lab.port()]
    gateway = '[gateway]\naddress = "127.0.0.1:%d"\ndiscover_ports = []\n'
    admin = lab.found(gateway % ports[0])
    fails(admin.enr("run", "llama3.2", "--detach"), "inference.ollama")
    lab.member(admin, gateway % ports[1] + f'[[gateway.providers]]\nname = "o"\nkind = "Ollama"\nurl = "{ollama.url}"\n'
               "[inference]\nollama = true\n")
    expect(until(lambda: any(one["healthy"] for one in admin.status()["gateway"]["providers"])), "no Ollama")
    expect(admin.enr("run", "llama3.2", "Hello").stdout.strip() == models.TEXT.strip(), "no answer after the pull")
    fails(admin.enr("run", "cut", "--detach"), "cannot pull")
    body = json.dumps({"model": "x", "stream": False})
    for port, header, status in [(ports[0], {}, 200), (ports[1], {}, 403), (ports[0], bearer(add_key(admin, "k")), 403),
                                 (ports[0], {"Origin": "http://localhost:1"}, 403)]:
        expect(request(port, "POST", "/api/pull", body, header)[0] == status, f"not status {status} with {header}")


main()
