# RUN
# CHECKS: 1
# WAITS: Chromium runs in real time
# SLOW
# NEEDS: enr:gateway chromium
"""Keys and partners on the status page."""
from gateway.household import engine, machine
from gateway.page_browser import Page, link_of
from lab import check, expect, main
from lab.models import TOKENS
from keys.clients import add_key, await_key, succeeds


@check
def the_page_shows_keys_and_partners(lab):
    node, other = machine(lab, "laptop", engine(lab)), machine(lab, "office", founds=True)
    page = Page(lab, link_of(node))
    page.click("Advanced")
    page.await_text("pulse", "Pulse")
    expect(page.evaluate("$('keys-section').hidden && $('partners-section').hidden"), "an empty view is shown")
    await_key(node, add_key(node, "anna", "--models", "m,<img/src=x>", "--until", "30d"), 200)
    add_key(node, "bert")
    for client in "bert", "203.0.113.7":
        succeeds(node.enr("key", "block", client))
    for lender, borrower in (node, other), (other, node):
        invitation = succeeds(lender.enr("share", borrower.name, "--models", "m", "--spaces", "recipes")).split()[-1]
        succeeds(borrower.enr("federate", invitation))
    page.click("Keys")
    page.await_text("keys-section", "models = m,<img/src=x>", str(TOKENS), "Blocked\t", "Blocked addresses: 203.0.113.7")
    page.await_text("partners", "borrows from this network", "lends to this network", "Connected")
    page.expect_fit("keys")


main()
