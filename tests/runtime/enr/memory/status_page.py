# RUN
# CHECKS: 1
# WAITS
# SLOW
# NEEDS: enr:gateway chromium
"""Uses the memory and the pulse on the status page. $SCREENSHOTS may name a directory for
screenshots."""
import os
import re

from gateway.browser import Browser
from gateway.household import machine
from lab import check, expect, main, until
from memory.notes import add


@check
def the_page_shows_the_pulse_and_finds_notes(lab):
    node = machine(lab, "laptop")
    browser = Browser(f"{node.directory}-browser")
    lab.cleanups.append(browser.close)
    browser.call("Page.navigate", url=re.search(r"http\S+#token=\w+", node.enr("status").stdout)[0])

    def await_text(element, expected):
        def text():
            return browser.evaluate(f"$('{element}').innerText") or ""
        expect(until(lambda: expected in text()), lambda: f"#{element} lacks {expected!r}: {text()}")
    await_text("pulse", "100% reachable")
    expect(browser.evaluate("$('memory-section').hidden"), "an unused memory is shown")
    hostile = "<img/src=x> key " + "long" * 40
    add(node, hostile), add(node, "another note")
    await_text("spaces", "home")
    browser.evaluate("$('memory-query').value = 'keys'; $('memory-search').requestSubmit()")
    await_text("notes", hostile + "\nlaptop")
    for width in 1100, 360:
        browser.emulate(width, 1300, "light")
        if directory := os.environ.get("SCREENSHOTS"):
            browser.screenshot(f"{directory}/memory-{width}.png")
        expect(until(lambda: browser.evaluate("document.documentElement.scrollWidth <= innerWidth")), "the page is too wide")


main()
