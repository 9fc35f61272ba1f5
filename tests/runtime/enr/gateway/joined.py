# RUN
# CHECKS: 4
# WAITS: tcpdump inspects the real packets
# LONG
# NEEDS: enr:gateway namespaces tcpdump
"""Joining is the whole configuration. Three machines have no edited setting: llama.cpp runs on the
first, Ollama on the second, and a client on the third. joined_engines.py does the same with real
model servers."""
import pathlib

from lab import scenario, until

PROGRAMS = pathlib.Path(__file__).with_name("joined_programs.py")


def has_both(node):
    models = node.status()["gateway"]["models"]
    return [(model["name"], sorted(model["providers"])) for model in models] == [
        ("smol", ["m1/llama.cpp", "m2/ollama"])]


def exercise(lab, machines, check_clients=lambda: None):
    """The first two machines serve the model "smol"."""
    one, two, three = machines
    capture = lab.switch.capture(three.port, lab.path("capture"))
    founder = lab.found(options=["--name", "m1"], machine=one)
    lab.member(founder, options=["--name", "m2"], machine=two)
    node = lab.member(founder, options=["--name", "m3"], machine=three)
    lab.verify("the third machine lists one model on two engines", until(lambda: has_both(node)))
    check_clients()

    for fault in "cable", "kill":
        lab.require("the machine returns", until(lambda: has_both(node)))
        provider = lab.path(f"provider-{fault}")
        client = three.spawn("python3", PROGRAMS, "ask", provider)
        # A real engine does not wait for the fault.
        serving = lab.require("the answer begins", until(
            lambda: machines[int(provider.read_text()[1]) - 1], interval_s=0.02))
        if fault == "cable":
            serving.isolate()
        else:
            serving.kill()
        result = client.finish()
        lab.verify(f"the client gets one completion ({fault})", result.succeeds() and until(
            lambda: "continued" in node.status()["gateway"]["recent"][0]["detail"]))
        print("#", result.output)
        serving.reconnect()

    capture.stop()
    packets = lab.path("capture").read_bytes()
    lab.verify("a capture shows neither prompts nor responses", len(packets) > 20000
               and b"lighthouse" not in packets and b"chat.completion" not in packets)


if __name__ == "__main__":
    with scenario(on_machines=True) as lab:
        machines = [lab.machine() for _ in range(3)]
        machines[0].spawn("python3", PROGRAMS, "serve", 8080, "llamacpp", "smol.gguf")
        machines[1].spawn("python3", PROGRAMS, "serve", 11434, "library", "smol:latest")
        exercise(lab, machines)
