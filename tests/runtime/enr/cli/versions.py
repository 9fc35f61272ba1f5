# RUN
# CHECKS: 3
# SIMULATED
# NEEDS: enr:node
"""`enr status` names the members with an older version. A stub repeats a real status with other versions."""
import http.server
import json
import socketserver
import threading

from lab import scenario, until


class Stub(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps(status).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def notices(**versions):
    for peer in status["peers"]:
        peer["version"] = versions[peer["name"]]
    return [line for line in laptop.enr("status").stdout.splitlines() if "runs enr" in line]


with scenario() as lab:
    laptop = lab.found(options=["--name", "laptop"])
    others = [lab.member(laptop, options=["--name", "nas"]), lab.member(laptop, options=["--name", "guest"], rights=["--guest"])]
    lab.require("all connect", until(lambda: all(map(laptop.accepts, others))))
    status = laptop.status()
    laptop.stop()
    threading.Thread(target=socketserver.UnixStreamServer(str(laptop.path("enr.sock")), Stub).serve_forever, daemon=True).start()
    lab.verify("equal versions need no notice", notices(laptop="0.2.0", nas="0.2.0", guest="0.2.0") == [])
    lab.verify("versions are compared as numbers", notices(laptop="0.9.0", nas="0.10.0", guest="0.10.0")
               == ["NOTICE: laptop runs enr 0.9.0, and nas runs 0.10.0. Upgrade laptop."])
    lab.verify("a guest cannot make the members look old", notices(laptop="0.2.0", nas="0.2.0", guest="9.0.0") == [])
