# RUN
# CHECKS: 1
# SIMULATED
# NEEDS: enr:gateway
"""Compares the memory that `enr apply --dry-run` expects, from a header alone, with llama.cpp's own figures."""
import json
import pathlib
import re

from fleet import headers
from fleet.hub import Hub
from inference.machines import install, machine, await_fleet
from lab import check, expect, main

# The sum in MB of `llama-fit-params -m FILE -c CONTEXT --fit-print on` of b9222, by context. For
# embeddings, -b and -ub are the context too.
MEASURED = {"dense-8b": {4096: 5730, 32768: 9314}, "dense-70b": {4096: 42348, 32768: 51335},
            "experts-30b": {4096: 18692, 32768: 21380}, "mamba-experts-30b": {4096: 17756, 32768: 17908},
            "window-12b": {4096: 8498, 32768: 10439}, "embedder-0.6b": {4096: 5982},
            "dense-1b": {4096: 1905, 32768: 2897}, "qwen-14b": {4096: 9852, 32768: 14332},
            "window-1b": {4096: 2084, 32768: 2196}, "full-heads-7b": {4096: 6140, 32768: 20590},
            "mixtral-8x7b": {4096: 27874, 32768: 31546}, "bert-0.3b": {4096: 1020}}


@check
def estimates_are_within_15_percent(lab):
    install(lab)
    node, hub = machine(lab, 10), Hub(lab.directory)
    await_fleet(lab)
    manifest = pathlib.Path(lab.directory, "fleet.json")
    for name, sizes in MEASURED.items():
        headers.write(pathlib.Path(lab.directory, "x.gguf"), *headers.MODELS[name]())
        for context, measured in sizes.items():
            model = {"name": "m", "file": f"{hub.url}/a/b/resolve/main/x.gguf", "context": context}
            manifest.write_text(json.dumps({"models": [model]}))
            text = node.enr("apply", "--dry-run", manifest).output
            planned = int(expect(re.search(r"it needs (\d+) MB on", text), text)[1])
            expect(abs(planned - measured) <= 0.15 * measured, f"{name}, {context}: {planned} MB, not {measured}")


main()
