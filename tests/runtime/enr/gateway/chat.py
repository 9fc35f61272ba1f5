# RUN
# CHECKS: 1
# LONG
# WAITS: Chromium runs in real time
# NEEDS: enr:chat enr:qr chromium zbarimg namespaces ip script
"""Uses the chat page on a phone's screen, over plain HTTP. If $SCREENSHOTS names a directory, it
receives a screenshot of each state. If $AXE names axe.min.js, that examines each state."""
import itertools
import json
import os
import pathlib
import re

from gateway.browser import Browser
from gateway.household import await_providers, engine, machine, stalling
from lab import ENR, check, expect, main, request, run, until
from lab.models import TEXT, WORDS, Stub

LAN = "192.168.77.1"
SAMPLE = """## Pancakes for four
Whisk **three eggs** with the milk, then let the batter rest.

| Flour | Milk | Eggs |
|---|---|---|
| 250 g | 500 ml | 3 |

```python
print("<b>Enjoy!</b>" * 4)  # once for each guest at the table
```
"""
HOSTILE = """<script>window.hacked = 1</script> <img src="URL" onerror="window.hacked = 1">

![photo](URL) [run](javascript:window.hacked=1) [page](data:text/html,x) <iframe src="URL"></iframe>

<style>@import "URL";</style><meta http-equiv="refresh" content="0; url=URL">
"""


def scan(lab, output):
    """Decodes the QR code in a terminal's output."""
    lines = re.findall(r"231m([ ▄▀█]+)", output)
    expect(lines, "no QR code: " + output)
    rows = [" ".join("01"[cell in dark] for cell in line for _ in range(4))
            for line in lines for dark in ("▀█", "▄█") for _ in range(4)]
    bitmap = pathlib.Path(lab.directory, "code.pbm")
    bitmap.write_text(f"P1 {4 * len(lines[0])} {len(rows)}\n" + "\n".join(rows) + "\n")
    return run("zbarimg", "--quiet", "--raw", "--nodbus", bitmap).stdout.strip()


def says(text):
    return lambda call: call.stream([call.event({"content": text}), *call.events()[-2:]])


class Phone(Browser):
    def holds(self, condition):
        expect(until(lambda: self.evaluate(f"!!({condition})")),
               lambda: f"not {condition}: {self.evaluate('document.body.innerText')}")

    def shows(self, element, text):
        self.holds(f"$('{element}').innerText.includes({json.dumps(text)})")

    def ask(self, text):
        self.holds("$('send').innerText === 'Send' && $('model').value")
        self.evaluate("$('prompt').focus()")
        self.call("Input.insertText", text=text)
        self.call("Input.dispatchKeyEvent", type="keyDown", key="Enter")

    def examine(self, state):
        for (width, height), scheme in itertools.product(((1100, 700), (360, 740)), ("dark", "light")):
            self.emulate(width, height, scheme)
            self.holds(f"innerWidth === {width} && document.documentElement.scrollWidth <= innerWidth && "
                       "$('scroller').scrollWidth <= $('scroller').clientWidth")
            if directory := os.environ.get("SCREENSHOTS"):
                self.screenshot(f"{directory}/chat-{state}-{width}-{scheme}.png")
            if axe := os.environ.get("AXE"):
                self.evaluate(f"if (!window.axe) {{ {pathlib.Path(axe).read_text()} }}")
                found = self.call("Runtime.evaluate", expression="axe.run()", awaitPromise=True, returnByValue=True)
                serious = [one for one in found["result"]["value"]["violations"]
                           if one["impact"] in ("serious", "critical")]
                expect(not serious, f"{state}, {width}, {scheme}: {serious}")


def invite(lab, node):
    """Opens the gateway to the LAN as `enr key add` advises, and returns the link in its QR code."""
    advice = node.enr("key", "add", "early")
    command = advice.find(r"^  enr (config .*)")
    expect(command and "#key=" not in advice.output, advice.output)
    run("ip", "-batch", "-", input=f"link add lan type veth peer other\nlink set other up\nlink set lan up\n"
                                   f"address add {LAN}/24 dev lan\n")
    expect(node.enr(*command.split()).succeeds(), "the advice does not work")
    added = node.json("key", "add", "ben")
    expect(added["link"] == f"http://{LAN}:{node.gateway}/chat#key={added['key']}", str(added))
    return scan(lab, run("script", "-qc", f"{ENR} key add anna --config {node.config}", "/dev/null").stdout)


def survives_a_machine(phone, hosts):
    phone.ask("Count to twenty.")
    phone.shows("messages", WORDS[7].strip())
    first, second = sorted(hosts, key=lambda name: f"{name} is answering" not in phone.evaluate("$('messages').innerText"))
    phone.shows("messages", f"{first} is answering")
    phone.examine("busy")
    hosts[first].kill()
    for text in TEXT.strip(), f"{first} stopped answering, so {second} took over.", f"Answered by {second}.":
        phone.shows("messages", text)
        phone.shows("spoken", text)
    return second


def renders_safely(lab, phone, stub):
    stub.answer = says(SAMPLE)
    phone.ask("How do I make pancakes?")
    phone.holds("document.querySelector('.text table') && document.querySelector('pre').innerText.includes('<b>')")
    expect([one["role"] for one in stub.bodies[-1]["messages"]] == ["user", "assistant", "user"], "no history")
    phone.shows("spoken", "Pancakes")
    phone.examine("answered")
    fetched = []
    spy = Stub(listing=fetched.append, host=LAN, port=lab.port())
    lab.cleanups.append(spy.close)
    stub.answer = says(HOSTILE.replace("URL", spy.url))
    phone.evaluate("$('new').click(); addEventListener('securitypolicyviolation', () => window.hacked = 1)")
    phone.ask("Attack.")
    phone.shows("spoken", "<script>")
    phone.holds("[...document.querySelectorAll('.text :not(p, br, a:not([href]))')]"
                f".every(node => node.href?.startsWith('{spy.url}') && node.target === '_blank')")
    expect(not fetched and phone.evaluate("window.hacked") is None, "the Markdown has acted")


def stops_and_remembers(lab, phone, stub):
    stub.answer = lambda call: call.stream(itertools.repeat(call.event({"content": "more "})), 0.05)
    phone.evaluate("const canvas = element('canvas', {width: 3000, height: 1000}); canvas.getContext('2d');"
                   "canvas.toBlob(blob => attach([blob]))")
    phone.holds("$('attach').checkVisibility() && $('attachments').firstChild")
    phone.ask("Go on.")
    phone.shows("messages", "more more")
    expect("data:image/jpeg" in str(stub.bodies[-1]["messages"][-1]), "the image is not sent")
    phone.evaluate("$('send').click()")
    phone.shows("messages", "Stopped.")
    expect(until(lambda: stub.disconnects), "the model goes on")
    phone.evaluate("window.isOld = true; location.reload()")
    phone.holds("!window.isOld && $('model').value && document.querySelector('.user img').naturalWidth === 1024")
    phone.shows("messages", "Stopped.")
    phone.evaluate("$('menu').click()")
    phone.examine("chats")
    phone.evaluate("$('chats').lastChild.firstChild.click()")
    phone.shows("messages", "took over")


def explains_failures(phone, laptop, host):
    host.kill()
    await_providers(laptop, 0)
    phone.ask("Anyone?")
    phone.shows("problem", "No machine can answer")
    phone.holds("$('prompt').value === 'Anyone?'")
    phone.examine("broken")
    laptop.enr("key", "block", "anna")
    phone.ask("")
    phone.shows("problem", "Your key is blocked")
    phone.examine("blocked")


@check
def a_qr_code_opens_a_chat_that_survives_a_machine(lab):
    answer, _ = stalling(lab)
    stubs = {name: engine(lab, answer, models=["all-minilm", "gemma3"]) for name in ("tower", "attic")}
    for stub in stubs.values():
        stub.pages["/props"] = {"default_generation_settings": {}, "modalities": {"vision": True}}
    laptop = machine(lab, "laptop")
    hosts = {name: machine(lab, name, stub) for name, stub in stubs.items()}
    phone = Phone(f"{laptop.directory}-browser")
    lab.cleanups.append(phone.close)
    await_providers(laptop, 2)
    expect(request(laptop.gateway, "GET", "/")[1].strip() == b"enr is running", "other clients get the page")
    phone.call("Page.navigate", url=f"http://127.0.0.1:{laptop.gateway}/")
    phone.holds("$('model').value === 'gemma3'")

    phone.call("Page.navigate", url=invite(lab, laptop))
    phone.holds("!isSecureContext && $('model').value === 'gemma3' && !location.hash")
    phone.examine("empty")
    survivor = survives_a_machine(phone, hosts)
    renders_safely(lab, phone, stubs[survivor])
    stops_and_remembers(lab, phone, stubs[survivor])
    explains_failures(phone, laptop, hosts[survivor])


main()
