# RUN
# CHECKS: 1
# LONG
# WAITS
# NEEDS: enr:gateway chromium
"""Uses the gateway's part of the status page in a browser. If $SCREENSHOTS names a directory, it
receives a screenshot of each state."""
import itertools
import os
import re

from gateway.browser import Browser
from gateway.household import await_providers, engine, machine, reload
from lab import check, expect, main, until
from lab.models import TEXT


def text(browser, element):
    return browser.evaluate(f"document.getElementById('{element}').innerText") or ""


def await_text(browser, element, expected):
    expect(until(lambda: expected in text(browser, element)),
           lambda: f"#{element} lacks {expected!r}: {text(browser, element)}")


def chat_until(browser, expected):
    """Asks again if the answer is another, because any node may be suspected for a moment."""
    def is_answered():
        if browser.evaluate("chat.running !== null"):
            return False
        return expected in text(browser, "transcript") or browser.evaluate(
            "$('model').value = 'm'; $('prompt').value = 'Count.'; $('send').click()")
    expect(until(is_answered), lambda: text(browser, "transcript"))


def expect_fit(browser, state):
    for width, scheme in itertools.product((1100, 360), ("light", "dark")):
        browser.emulate(width, 1300, scheme)
        if directory := os.environ.get("SCREENSHOTS"):
            browser.screenshot(f"{directory}/{state}-{width}-{scheme}.png")
        expect(until(lambda: browser.evaluate("document.documentElement.scrollWidth <= innerWidth")),
               f"the {state} page is wider than {width} pixels")


@check
def the_page_shows_models_answers_and_failures(lab):
    hostile = "<img/src=x>" + "long" * 15
    client = machine(lab, "laptop")
    host = machine(lab, "tower", engine(lab, models=["m", hostile]))
    await_providers(client, 1)
    browser = Browser(f"{client.directory}-browser")
    lab.cleanups.append(browser.close)
    browser.call("Page.navigate", url=re.search(r"http\S+#token=\w+", client.enr("status").stdout)[0])
    await_text(browser, "url", f"http://127.0.0.1:{client.gateway}/v1")
    await_text(browser, "models", hostile)
    await_text(browser, "providers", "GiB")
    chat_until(browser, TEXT.strip())
    await_text(browser, "transcript", "tower/llama")
    await_text(browser, "recent", "tokens in")
    if client.enr("spirit", "new", lab.directory + "/hello").returncode == 0:
        client.enr("spirit", "deploy", lab.directory + "/hello", "--key", client.directory + "/node.key")
        client.enr("spirit", "run", "hello")
        await_text(browser, "spirits", "/spirits/hello")
        await_text(browser, "runs", "Succeeded in")
    expect_fit(browser, "healthy")

    shows_ledger = "$('credits').checkVisibility()"
    expect(browser.evaluate(shows_ledger) is False, "the ledger is shown although nothing has a price")
    reload(host, "price_per_1k_tokens = 5")
    expect(until(lambda: browser.evaluate(shows_ledger)), "a price does not reveal the ledger")

    host.kill()
    await_text(browser, "models", "Unavailable")
    chat_until(browser, "No provider")
    await_text(browser, "recent", "status 503")
    expect_fit(browser, "broken")


main()
