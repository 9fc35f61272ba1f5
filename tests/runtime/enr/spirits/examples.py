# RUN
# CHECKS: 3
# WAITS: it runs clang and curl, and the worker under its real seccomp filter
# LONG
# NEEDS: enr:spirits clang wasm-ld curl z3
"""Runs the commands of the tutorial, and the examples. triggers.py has the examples redact and
routing."""
import json
import os
import pathlib
import re
import subprocess

from gateway.household import await_providers, engine, machine
from lab import check, enr, expect, main, request
from lab.models import TEXT
from spirits.projects import EXAMPLES, deploy, example, has, run, succeeds
from spirits.worker import compile_dol


@check
def the_tutorial_is_true(lab):
    node = machine(lab, "laptop", engine(lab))
    page = (EXAMPLES / "../enr/how-to/programs.md").read_text().replace(":7948", f":{node.gateway}")
    page = page.split("\n## Write and deploy Spirits\n")[1]
    files = {"dol": "hello/main.dol", "toml": "hello/spirit.toml"}
    for language, block in re.findall(r"```(\w+)\n(.*?)```", page, re.S):
        if language in files:
            pathlib.Path(lab.directory, files[language]).write_text(block)
        elif language == "sh":
            result = subprocess.run(["sh", "-ec", block], cwd=lab.directory, env={**os.environ, "ENR_CONFIG": node.config},
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
            expect(result.returncode == 0, block + result.stdout)
        else:
            expect(all(line in result.stdout for line in block.splitlines()), f"{block}is not in\n{result.stdout}")


@check
def modules_in_dol_and_c_run_without_a_network(lab):
    expect(len(compile_dol("runtime/enr/spirits/buyer.dol", lab.directory, "-Oz")) < 20_000, "the module is large")
    result = succeeds(enr("spirit", "run", lab.directory + "/module.wasm", "--entry", "handle"))
    expect(re.fullmatch(r"the mesh is not visible\nSucceeded .* fuel \d+, cost 0", result.output), result.output)
    succeeds(enr("spirit", "new", lab.directory + "/c", "--language", "c"))
    expect(succeeds(enr("spirit", "run", lab.directory + "/c", "Ada")).stdout == "Hello, Ada!\n", "C does not greet")


@check
def the_examples_work(lab):
    model, site = engine(lab), engine(lab, lambda call: call.whole(200, b""))
    origin = f"http://127.0.0.1:{site.port}"
    node = machine(lab, "laptop", model, settings=f'[spirits]\nlocal_hosts = ["{origin}"]')
    for name in ("digest", "triage", "uptime"):
        deploy(node, example(lab, "spirits/" + name, origin))
    subprocess.run(["dolc", "test", "--written", *EXAMPLES.glob("spirits/*/*.dol")], stdout=subprocess.DEVNULL, check=True)
    await_providers(node, 1)

    site.listing = lambda call: call.whole(200, b"<title>Feed</title><item><title>Rain</title></item>")
    has(run(node, "digest"), output=TEXT)
    expect(model.bodies[0]["messages"][0]["content"].endswith(":\nRain\nRain"), str(model.bodies))
    has(run(node, "digest"), output="Nothing is new.")
    expect(request(node.gateway, "GET", "/spirits/digest")[1].decode() == TEXT, "the summary is not served")

    model.answer = lambda call: call.whole(200, {"choices": [{"message": {"content": "A bug."}}]})
    event = json.dumps({"issue": {"title": 'It "crashes" \u00e9'}})
    expect(json.loads(request(node.gateway, "POST", "/spirits/triage", event)[1]) == {"label": "bug"}, "no label")
    expect('It "crashes" \u00e9' in model.bodies[-1]["messages"][0]["content"], str(model.bodies))

    for status in (200, 500, 500, 200, 200):
        site.listing = lambda call: call.whole(status, b"")
        has(run(node, "uptime"), ending="Succeeded")
    expect([call.raw.split()[-1] for call in site.calls] == [b"down", b"up"], "the changes are not reported once")


main()
