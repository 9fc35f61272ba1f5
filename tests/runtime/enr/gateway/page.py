# RUN
# CHECKS: 2
# LONG
# WAITS: Chromium runs in real time
# NEEDS: enr:gateway chromium
"""Uses the overview, the tabs and the controls of the status page in a browser."""
import re

from files import stores
from gateway.client import chat
from gateway.household import await_providers, await_status, engine, machine, read_words, reload, send, stalling
from gateway.page_browser import Page, link_of
from inference import machines
from keys.clients import models_of
from lab import check, expect, main, until
from lab.nodes import PORTABLE

HOSTILE = "<img/src='x'onerror='hacked=1'>" + "long" * 12
# The network of a test has only the loopback interface.
ON_A_LAN = """const realRender = render;
render = () => (known.status.gateway.lan_url = 'http://192.0.2.1:1/v1', realRender()); render()"""


def expect_plain_overview(page):
    expect(page.evaluate("document.documentElement.scrollHeight <= 800"), "the overview needs scrolling")
    for tab in "Models", "Keys", "Work", "Notes", "Overview":
        page.click(tab)
        text = page.evaluate("document.body.innerText")
        expect(not re.search(r"\b(credit|entropy|gate|term|region)s?\b", text, re.I), f"jargon in {tab}: {text}")


def use_the_keyboard(page):
    page.evaluate("document.querySelector('[role=tab]').focus()")
    expect(page.evaluate("$('advanced').innerHTML") == "", "the last tab is rendered before it is opened")
    for key, panel in ("ArrowRight", "models-tab"), ("Home", "overview"), ("ArrowLeft", "advanced"):
        page.press(key)
        page.await_true(f"$('{panel}').checkVisibility() && "
                        f"document.activeElement.matches('[aria-controls={panel}][aria-selected=true]')")


@check
def the_page_shows_machines_requests_and_failures(lab):
    answer, released = stalling(lab)
    client = machine(lab, "laptop")
    host = machine(lab, "tower", engine(lab, answer, models=["m", HOSTILE]))
    pi = machine(lab, "pi", engine(lab, models=["small"]), engine(lab, models=["tiny"], owner="library"))
    await_providers(client, 3)
    page = Page(lab, link_of(client))
    page.await_text("url", f"http://127.0.0.1:{client.gateway}/v1")
    page.await_true(f"$('chat').href === 'http://127.0.0.1:{client.gateway}/chat'")
    page.await_text("machines", HOSTILE, "GiB", "small", "tiny", "Serves no models")
    page.await_true("[...$('machines').children].map(card => card.dataset.name).join() === 'laptop,pi,tower'")
    for _ in range(6):
        await_status(client, 200, model="small")
    stream = send(client, chat(stream=True))
    read_words(stream)
    page.await_text("machines", "1 of 4 slots busy")
    page.await_text("latest", "laptop → pi")
    page.await_true("$('flows').querySelectorAll('g').length === 2 && !!$('flows').querySelector('.live')")
    page.expect_fit("busy")
    expect_plain_overview(page)
    released.set()
    stream.read()

    page.click("Models")
    page.await_text("models", HOSTILE)
    page.await_text("providers", "GiB")
    page.await_text("recent", "tokens in", "tower/llama")
    page.expect_fit("models")
    if not PORTABLE and client.enr("spirit", "new", lab.directory + "/hello").returncode == 0:
        client.enr("spirit", "deploy", lab.directory + "/hello", "--key", client.directory + "/node.key")
        client.enr("spirit", "run", "hello")
        page.click("Work")
        page.await_text("spirits", "/spirits/hello")
        page.await_text("runs", "Succeeded in")
        page.expect_fit("spirits")
    use_the_keyboard(page)
    expect(page.text("nodes") and not page.text("credits"), "the ledger is shown although nothing has a price")
    expect(page.evaluate("!window.hacked && !document.images.length"), "a name is taken for markup")

    host.kill(), pi.kill()
    page.click("Models")
    page.await_text("models", "Unavailable")
    await_status(client, 503)
    page.await_text("recent", "status 503", "No provider")
    page.click("Overview")
    page.await_text("findings", "No provider is working")
    page.expect_fit("broken")
    expect_plain_overview(page)

    host.start()
    reload(host, "price_per_1k_tokens = 5")
    page.await_text("machines", "5 credits for 1,000 tokens")
    page.click("Advanced")
    page.await_text("credits", "Available")
    page.expect_fit("advanced")


@check
def an_admin_uses_the_controls(lab):
    machines.install(lab)
    node = machines.machine(lab, machines.WHOLE_MB, gateway="require_key = true")
    page = Page(lab, link_of(node))
    page.expect_fit("empty")
    for label in "Invite a machine", "Add a key", "Start a model":
        page.click(label)
        page.await_text("dialog", "enr status --login")
        page.click("Close")
    stores.run(node, "add", lab.model)
    page.call("Page.navigate", url=(link := link_of(node, "--login")))
    page.await_true("!!session && !location.href.includes('login') && !document.cookie")

    page.click("Invite a machine"), page.click("Get a code")
    page.await_text("dialog", "enr join ", "10 minutes")
    expect(re.search(r"enr join \d{6}$", page.evaluate("$('fields').innerText").strip()), "there is no code")
    page.evaluate(ON_A_LAN)
    page.click("Close"), page.click("Add a key")
    for name, result in ("Anna!", "refusal"), ("anna", "fields"):
        page.evaluate(f"$('key-name').value = '{name}'")
        page.click("Add")
        page.await_text(result, "name" if result == "refusal" else "cannot be shown again")
    key = page.evaluate("$('fields').querySelector('code').textContent")
    page.await_text("fields", f"http://192.0.2.1:1/chat#key={key}")
    page.expect_fit("key")
    page.click("Close")
    page.await_true(f"!document.body.innerHTML.includes('{key}')")

    for stop in lambda: (page.click("Stop"), page.click("Stop")), lambda: node.enr("run", "--stop", "m"):
        page.await_true("known.files.length > 0")
        page.click("Start a model"), page.click("Start")
        page.await_text("placements", "Ready", "6 layers")
        expect(until(lambda: models_of(node, key) == ["m"]), "the key does not work")
        stop()
        page.await_true("$('fleet-section').hidden")
    page.call("Page.navigate", url=link)
    page.await_text("dialog", "has been used")


main()
