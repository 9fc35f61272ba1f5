"""Controls Chromium with the DevTools protocol."""
import base64
import json
import os
import signal
import socket
import subprocess


class Browser:
    """One tab. Messages are JSON objects that end with a zero byte, on the descriptors 3 and 4."""

    def __init__(self, profile):
        self.channel, theirs = socket.socketpair()
        self.channel.settimeout(120)
        with theirs:
            self.process = subprocess.Popen(
                ["sh", "-c", 'exec chromium "$@" 3<&0 4>&0 >/dev/null 2>&1', "sh", "--headless=new",
                 "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
                 "--remote-debugging-pipe", f"--user-data-dir={profile}"],
                stdin=theirs, start_new_session=True)
        self.received, self.calls, self.session = b"", 0, {}
        tab = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", **tab, flatten=True)

    def close(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def receive(self):
        while b"\0" not in self.received:
            if not (data := self.channel.recv(1 << 20)):
                raise EOFError("Chromium has exited")
            self.received += data
        message, self.received = self.received.split(b"\0", 1)
        return json.loads(message)

    def call(self, method, **params):
        self.calls += 1
        request = {"id": self.calls, "method": method, "params": params, **self.session}
        self.channel.sendall(json.dumps(request).encode() + b"\0")
        while (response := self.receive()).get("id") != self.calls:
            pass
        return response.get("result", {})

    def evaluate(self, expression):
        """Returns None if the expression throws, as it may while the page loads."""
        return self.call("Runtime.evaluate", expression=expression).get("result", {}).get("value")

    def emulate(self, width, height, scheme):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height,
                  deviceScaleFactor=1, mobile=False)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def screenshot(self, path):
        with open(path, "wb") as file:
            file.write(base64.b64decode(self.call("Page.captureScreenshot")["data"]))
