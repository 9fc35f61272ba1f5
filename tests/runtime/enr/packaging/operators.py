"""Runs enr admin operator, for kubernetes.py and operator_faults.py."""
import pathlib
import re
import subprocess

from lab import ENR, TIMEOUT_S, expect


class Operator:
    def __init__(self, lab, node, server, ca_file, token, *options):
        self.token_file = pathlib.Path(lab.directory, "token")
        self.log_file = pathlib.Path(lab.directory, "operator.log")
        self.set_token(token)
        self.command = [ENR, "admin", "operator", "--config", node.config, "--server", server, "--ca-file", ca_file,
                        "--token-file", self.token_file, "--namespace", "enr", *options]
        self.start()
        lab.cleanups.append(self.kill)

    def set_token(self, token):
        self.token_file.write_text(token + "\n")

    def start(self):
        with open(self.log_file, "ab") as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.process.terminate()
        expect(self.process.wait(TIMEOUT_S) == 0 and not re.search("Sanitizer|runtime error:", self.log()),
               lambda: "the operator does not stop cleanly:\n" + self.log())

    def log(self):
        return self.log_file.read_text(errors="replace")


def key_ids(node):
    return {key["name"]: key["id"] for key in node.status()["api_keys"]["keys"]}
