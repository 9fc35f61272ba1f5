# RUN
# CHECKS: 1
# WAITS: Chromium runs in real time
# SLOW
# NEEDS: enr:gateway chromium
"""Uses the memory and the pulse on the status page."""
from gateway.household import machine
from gateway.page_browser import Page, link_of
from keys.clients import add_key
from lab import check, expect, main
from memory.notes import add


@check
def the_page_shows_the_pulse_and_finds_notes(lab):
    node = machine(lab, "laptop")
    page = Page(lab, link_of(node))
    page.click("Advanced")
    page.await_text("pulse", "100% reachable")
    expect(page.evaluate("$('memory-section').hidden"), "an unused memory is shown")
    hostile = "<img/src=x> key " + "long" * 40
    add(node, hostile), add(node, "another note")
    page.click("Notes")
    page.await_text("spaces", "home")
    key = add_key(node, "reader", "--spaces", "home")
    page.evaluate(f"$('memory-key').value = '{key}'; $('memory-query').value = 'keys'; $('memory-search').requestSubmit()")
    page.await_text("notes", hostile + "\nlaptop")
    page.expect_fit("memory")


main()
