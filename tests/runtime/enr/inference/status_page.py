# RUN
# CHECKS: 1
# WAITS: Chromium runs in real time
# SLOW
# NEEDS: enr:gateway chromium
"""Placements, files and jobs on the status page."""
import subprocess

from files import stores
from gateway.page_browser import Page, link_of
from lab import ENR, check, expect, main
from inference.machines import HALF_MB, await_placements, declare, install, machine

SETTINGS = """
[[jobs]]
name = "passes"
command = ["true"]
[[jobs]]
name = "fails"
command = ["false"]
"""


@check
def the_page_shows_placements_transfers_and_jobs(lab):
    install(lab)
    other = machine(lab, HALF_MB)
    node = machine(lab, HALF_MB, SETTINGS, budget="bandwidth_kb_per_s = 500")
    page = Page(lab, link_of(node))
    page.click("Advanced")
    page.await_text("pulse", "Pulse")
    expect(page.evaluate("[...document.querySelectorAll('.fleet')].every(one => one.hidden)"), "an empty view is shown")
    declare(lab, max_latency_ms=60_000)
    [[head, worker]] = await_placements(lab)
    page.click("Models")
    page.await_text("placements", "Ready", f"{head.name} (head)", worker.name, "layers")
    page.expect_fit("placements")
    for name in "passes", "fails":
        subprocess.run([ENR, "job", "run", "--config", node.config, "--detach", name], check=True, stdin=subprocess.DEVNULL)
    page.click("Work")
    page.await_text("jobs", "Succeeded", "Dead")
    stores.run(other, "add", stores.make_file(lab, "large.bin", 64 * stores.MB)[0], "--copies", "1")
    stores.await_file(node, "large.bin", bool, "the file is not listed")
    download = stores.start_command(node, "get", "large.bin")
    lab.cleanups.append(download.kill)
    page.await_text("files", "m.gguf", "large.bin", "64 MiB", f"from {other.name}")
    page.expect_fit("work")


main()
