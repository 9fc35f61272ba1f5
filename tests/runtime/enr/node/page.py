# RUN
# CHECKS: 3
# WAITS: Chromium runs in real time
# NEEDS: enr:node chromium
"""Renders the last tab of a node's status page. The content must fit wide and narrow windows,
and a stopped node must appear with a closed gate."""
import os
import pathlib
import re
import signal

from gateway.page_browser import Page
from lab import ENR, TIMEOUT_S, scenario, until

HEALTHY = [
    "(?<!of )3 machines online", r"The leader is node[123]\.", "Leader of the region",
    # The pool has its reserve of 100,000 credits, and the 2 % tax on the funding of two nodes.
    r"In the pool</td><td><svg.*<td>104,\d+</td>", "Network entropy",
    '<th scope="row">node[123]</th>.*<td>udp [0-9.]* ms</td>']
CLOSED_GATE = ['<line [^>]*class="gate"', r"Gate closed\.[^<]*</td>",
               "Work for pay is not sent to node[123]"]


def shows(width, patterns):
    """Waits until the page matches; the founder may still be handing over the leadership."""
    page.emulate(width, 900, "light")
    page.await_true("document.documentElement.scrollWidth <= innerWidth")
    return until(lambda: all(re.search(pattern, page.evaluate("document.querySelector('main').innerHTML + $('summary').innerText"))
                             for pattern in patterns), 3 * TIMEOUT_S)


def child_for(name):
    children = pathlib.Path(f"/proc/{up.pid}/task/{up.pid}/children").read_text().split()
    return next(int(pid) for pid in children
                if f"/{name}/enr.toml" in pathlib.Path(f"/proc/{pid}/cmdline").read_text())


with scenario() as lab:
    port = lab.port()
    up = lab.spawn(ENR, "dev", "up", "--nodes", 3, "--port", port, "--seconds", 600,
                   environment={"TMPDIR": lab.directory})
    link = lab.require("enr dev up prints the address of a page",
                       until(lambda: up.result().find(r"(http://[0-9.:]*/#token=[0-9a-f]*)")))
    page = Page(lab, link)
    page.click("Advanced")
    for width in 1100, 500:
        lab.verify(f"the page at {width} pixels", shows(width, HEALTHY))

    shown = (int(re.search(r":(\d+)/", link)[1]) - port + 1) // 2  # the node that serves the page
    name = f"node{shown % 3 + 1}"
    stopped = child_for(name)
    os.kill(stopped, signal.SIGSTOP)
    lab.cleanups.append(lambda: os.kill(stopped, signal.SIGCONT))
    lab.verify("a closed gate", shows(1100, CLOSED_GATE))
