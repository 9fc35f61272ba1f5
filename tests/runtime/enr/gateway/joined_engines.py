# RUN
# CHECKS: 5
# SLOW
# NEEDS: enr:gateway namespaces tcpdump
# OPTIONAL: llama-server ollama hf
# DOWNLOADS
"""Like joined.py, with llama.cpp, Ollama and SmolLM2. `hf` is the command of huggingface_hub."""
import os
import pathlib
import sys

from gateway.joined import exercise
from lab import run, scenario, until

WEIGHTS = pathlib.Path(os.environ["scratch"], "smol")
LIBRARIES = pathlib.Path(__file__).with_name("libraries.py")


def working_calls(machine, port):
    result = machine.run("python3", LIBRARIES, f"http://127.0.0.1:{port}", "smol", seconds=600)
    return set(result.stdout.splitlines())


def check_clients():
    name = "every call that works with either engine works through the gateway"
    if not run("python3", "-c", "import agents, anthropic, langchain_openai, ollama").succeeds():
        print(f"ok {name} # SKIP the packages that libraries.py needs are missing")
        return
    direct = working_calls(one, 8080) | working_calls(two, 11434)
    routed = working_calls(three, 7948)
    print(f"# {len(direct)} calls work directly, and {len(routed)} through the gateway")
    lab.verify(name, direct and direct <= routed)


# Before the scenario, whose private /run may hide the resolver's configuration.
if not run("hf", "download", "HuggingFaceTB/SmolLM2-135M-Instruct", "config.json",
           "generation_config.json", "model.safetensors", "tokenizer.json", "tokenizer_config.json",
           "--local-dir", WEIGHTS, seconds=None).succeeds():
    print("cannot download the model")
    sys.exit(77)

with scenario(on_machines=True) as lab:
    machines = one, two, three = [lab.machine() for _ in range(3)]
    # Ollama converts the weights to GGUF, which llama.cpp then reads too.
    two.spawn("ollama", "serve")
    lab.path("Modelfile").write_text(f"FROM {WEIGHTS}\nPARAMETER num_thread 1\n")
    lab.require("Ollama imports the model", until(lambda: two.run("ollama", "list").succeeds())
                and two.run("ollama", "create", "smol", "-f", lab.path("Modelfile"),
                            seconds=600).succeeds())
    converted = two.run("ollama", "show", "smol", "--modelfile").find("^FROM (.*)")
    lab.path("smol.gguf").symlink_to(converted)
    one.spawn("llama-server", "-m", lab.path("smol.gguf"), "--threads", 1)
    exercise(lab, machines, check_clients)
