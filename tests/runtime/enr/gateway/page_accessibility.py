# RUN
# CHECKS: 1
# DOWNLOADS
# WAITS: Chromium runs in real time
# SLOW
# NEEDS: enr:gateway chromium npm
"""axe-core must find no serious problem in any tab of the status page, or in a dialog."""
import pathlib

from gateway.household import await_status, engine, machine
from gateway.page_browser import Page, link_of
from keys.clients import add_key
from lab import check, expect, main, run, skip

AUDIT = """axe.run().then(({violations}) => violations.filter(one => ['serious', 'critical'].includes(one.impact))
  .map(one => `${one.id}: ${one.nodes.map(node => node.html)}`))"""


@check
def the_page_is_accessible(lab):
    if not run("npm", "install", "--prefix", lab.directory, "--prefer-offline", "--no-audit", "axe-core@4.14.1").succeeds():
        skip("npm cannot install axe-core")
    node, _, absent = machine(lab, "laptop"), machine(lab, "tower", engine(lab)), machine(lab, "pi")
    await_status(node, 200)
    add_key(node, "anna")
    page = Page(lab, link_of(node, "--login"))
    absent.kill()
    page.await_text("findings", "No response from pi")
    page.evaluate(pathlib.Path(lab.directory, "node_modules/axe-core/axe.min.js").read_text())
    for label in "Overview", "Models", "Keys", "Work", "Notes", "Advanced", "Add a key":
        page.click(label)
        for width, scheme in (1280, "light"), (360, "dark"):
            page.emulate(width, 800, scheme)
            found = page.call("Runtime.evaluate", expression=AUDIT, awaitPromise=True, returnByValue=True)["result"]
            expect(found.get("value") == [], f"{label}, {scheme}: {found}")


main()
