# RUN
# CHECKS: 1
# WAITS
# SLOW
# NEEDS: enr:gateway chromium
"""Keys and partners on the status page. $SCREENSHOTS may name a directory for screenshots."""
import os
import re

from gateway.browser import Browser
from gateway.household import engine, machine
from lab import check, expect, main, until
from lab.models import TOKENS
from keys.clients import add_key, await_key, succeeds


@check
def the_page_shows_keys_and_partners(lab):
    node, other = machine(lab, "laptop", engine(lab)), machine(lab, "office", founds=True)
    browser = Browser(f"{node.directory}-browser")
    lab.cleanups.append(browser.close)
    browser.call("Page.navigate", url=re.search(r"http\S+#token=\w+", node.enr("status").stdout)[0])

    def await_text(element, *words):
        def text():
            return browser.evaluate(f"$('{element}').innerText") or ""
        expect(until(lambda: all(word in text() for word in words)), lambda: f"#{element} lacks {words}: {text()}")
    await_text("pulse", "Pulse")
    expect(browser.evaluate("$('keys-section').hidden && $('partners-section').hidden"), "an empty view is shown")
    await_key(node, add_key(node, "anna", "--models", "m,<img/src=x>", "--until", "30d"), 200)
    add_key(node, "bert")
    for client in "bert", "203.0.113.7":
        succeeds(node.enr("key", "block", client))
    for lender, borrower in (node, other), (other, node):
        invitation = succeeds(lender.enr("share", borrower.name, "--models", "m", "--spaces", "recipes")).split()[-1]
        succeeds(borrower.enr("federate", invitation))
    await_text("keys-section", "models = m,<img/src=x>", str(TOKENS), "Blocked\t", "Blocked addresses: 203.0.113.7")
    await_text("partners", "borrows from this network", "lends to this network", "Connected")
    for width in 1100, 360:
        browser.emulate(width, 1700, "light")
        if directory := os.environ.get("SCREENSHOTS"):
            browser.screenshot(f"{directory}/keys-{width}.png")
        expect(until(lambda: browser.evaluate("document.documentElement.scrollWidth <= innerWidth")), "the page is too wide")


main()
