# RUN
# CHECKS: 1
# WAITS
# SLOW
# NEEDS: enr:gateway chromium
"""Placements, files and jobs on the status page. $SCREENSHOTS may name a directory for
screenshots."""
import os
import re
import subprocess

from files import stores
from gateway.browser import Browser
from lab import ENR, check, expect, main, until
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
    browser = Browser(f"{node.directory}-browser")
    lab.cleanups.append(browser.close)
    browser.call("Page.navigate", url=re.search(r"http\S+#token=\w+", node.enr("status").stdout)[0])

    def await_text(element, *words):
        def text():
            return browser.evaluate(f"$('{element}').innerText") or ""
        expect(until(lambda: all(word in text() for word in words)), lambda: f"#{element} lacks {words}: {text()}")
    await_text("pulse", "Pulse")
    expect(browser.evaluate("[...document.querySelectorAll('.fleet')].every(one => one.hidden)"), "an empty view is shown")
    declare(lab, max_latency_ms=60_000)
    [[head, worker]] = await_placements(lab)
    await_text("placements", "Ready", f"{head.name} (head)", worker.name, "layers")
    for name in "passes", "fails":
        subprocess.run([ENR, "job", "run", "--config", node.config, "--detach", name], check=True, stdin=subprocess.DEVNULL)
    await_text("jobs", "Succeeded", "Dead")
    stores.run(other, "add", stores.make_file(lab, "large.bin", 64 * stores.MB)[0], "--copies", "1")
    stores.await_file(node, "large.bin", bool, "the file is not listed")
    download = stores.start_command(node, "get", "large.bin")
    lab.cleanups.append(download.kill)
    await_text("files", "m.gguf", "large.bin", "64 MiB", f"from {other.name}")
    for width in 1100, 360:
        browser.emulate(width, 1900, "light")
        if directory := os.environ.get("SCREENSHOTS"):
            browser.screenshot(f"{directory}/fleet-{width}.png")
        expect(until(lambda: browser.evaluate("document.documentElement.scrollWidth <= innerWidth")), "the page is too wide")


main()
