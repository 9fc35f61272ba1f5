"""page.py PAGE SCRATCH: uses the playground as a visitor does."""
import base64
import json
import os
import sys
import time
import zlib

from browser import Browser

PAGE, SCRATCH = sys.argv[1:]
ENDLESS = "module a\n\nfun spin() -> Int64 {\n    let mut n = 0\n    while n >= 0 { n = (n + 1) % 7 }\n    n\n}\n"
DEEP = {
    "recursion": "if x > 5000 { 0 } else { 1 + f(x + 1) }",
    "a long sum": "x" + " + x" * 4000,
    "nested conditions": "if x > 0 { " * 2000 + "1" + " } else { 2 }" * 2000,
    "a doubling string": 'let mut s = "ab"\n for _ in 0..40 { s = s + s }\n s.len() as Int64 + x',
}


def link(source, expression=""):
    """Builds a link as docs/dol/how-to/playground.md describes it."""
    encoded = base64.urlsafe_b64encode(zlib.compress(source.encode())).decode().rstrip("=")
    return f"file://{PAGE}#source={encoded}&run={expression}"


class Page(Browser):
    def wait(self, condition):
        deadline = time.monotonic() + 120
        while not self.evaluate(condition):
            assert time.monotonic() < deadline, f"{condition}: {self.evaluate('document.body.innerText')}"
            time.sleep(0.02)

    def text(self, selector):
        return self.evaluate(f"document.querySelector({json.dumps(selector)}).textContent")

    def source(self):
        return self.evaluate("document.getElementById('source').value")

    def checked(self):
        self.wait("!document.body.inert && !document.getElementById('summary').textContent.endsWith('…')")
        return self.text("#summary")

    def load(self, url):
        self.call("Page.navigate", url="about:blank")
        self.wait("location.href === 'about:blank'")
        self.call("Page.navigate", url=url)
        return self.checked()

    def click(self, selector):
        self.evaluate(f"document.querySelector({json.dumps(selector)}).click()")

    def command(self, name):
        self.click(f"[data-command={name}]")
        self.wait("document.getElementById('state').textContent !== 'running'")
        return self.text("#state"), self.text("#output")

    def replace(self, old, new):
        """Selects the last occurrence of `old` and types over it."""
        self.evaluate(f"""{{ const area = document.getElementById('source'), old = {json.dumps(old)}
            const at = area.value.lastIndexOf(old)
            area.focus()
            area.setSelectionRange(at, at + old.length) }}""")
        self.call("Input.insertText", text=new)
        return self.checked()

    def press(self, key):
        self.call("Input.dispatchKeyEvent", type="keyDown", key=key)

    def picture(self, name):
        if directory := os.environ.get("SCREENSHOTS"):
            self.screenshot(f"{directory}/{name}.png")


def the_first_example_is_refuted_and_proved_after_the_fix(page):
    assert page.load(f"file://{PAGE}") == "No problems"
    assert page.text(".tokens .keyword") == "module"
    assert page.command("run") == ("succeeded", '{"price":100,"paid":30}\n')
    state, output = page.command("test")
    assert state == "failed" and "counterexample: pay(" in output, output
    state, output = page.command("prove")
    assert state == "failed" and "refuted" in output, output
    page.picture("refuted")
    page.replace("amount > order.price", "amount > order.price - order.paid")
    state, output = page.command("prove")
    assert state == "succeeded" and "4 properties: 4 proved" in output, output
    state, output = page.command("c")
    assert state == "succeeded" and "payment_pay(" in output, output


def a_draft_survives_a_reload_and_a_link(page):
    page.replace("module payment", "module edited")
    page.load(link("module other\n"))
    assert page.source() == "module other\n"
    page.load(f"file://{PAGE}")
    assert "module edited" in page.source()


def a_mistake_is_underlined_and_fixed(page):
    page.emulate(1280, 800, "dark")
    page.load(link('module a\n\n// 🙂 é\npub fun f(amount: UInt64) -> UInt64 { amount }\n'))
    assert page.replace("amount", "amuont") == "1 error"
    assert page.text(".marks .error") == "amuont" and page.text("#problems .place") == "4:39"
    page.picture("mistake")
    page.click("#problems .fix")
    assert page.checked() == "No problems" and "amuont" not in page.source()


def the_editor_indents_and_formats(page):
    page.load(link("module a\n\nX"))
    page.replace("X", "pub fun f()->Bool {")
    page.press("Enter")
    page.call("Input.insertText", text="true")
    page.press("Enter")
    page.press("}")
    assert page.source().endswith("()->Bool {\n    true\n}"), page.source()
    assert page.command("format")[0] == "succeeded"
    assert page.source().endswith("() -> Bool {\n    true\n}\n"), page.source()


def a_link_carries_the_source_and_no_markup(page):
    source = 'module a\n\npub fun f() -> String { "<img src=x>é🙂</script>" }\n'
    page.load(link(source, "f()"))
    page.replace("module a", "module b")
    page.click("#share")
    page.wait("location.hash !== ''")
    page.load(page.evaluate("location.href"))
    assert page.source() == source.replace("module a", "module b")
    assert page.command("run") == ("succeeded", '"<img src=x>é🙂</script>"\n')
    assert page.evaluate("document.images.length") == 0


def a_schema_is_imported_and_a_document_is_validated(page):
    def paste(field, text):
        page.evaluate(f"document.getElementById('{field}').value = {json.dumps(text)}")

    page.load(link("module a\n"))
    paste("document", '{"title": "Person", "type": "object", "required": ["age"],'
                      '"properties": {"age": {"type": "integer", "minimum": 18}}}')
    assert page.command("import")[0] == "succeeded" and "gene Person" in page.source()
    paste("type", "playground.Person")
    paste("document", '{"age": 18}')
    assert page.command("validate")[0] == "succeeded"
    paste("document", '{"age": 17}')
    state, output = page.command("validate")
    assert state == "failed" and "value >= 18" in output, output
    for yaml, wanted in (("age: 18", "succeeded"), ("age: 17", "failed"), ("age: [", "failed"),
                         ("age: 9007199254740993", "failed")):
        paste("document", yaml)
        assert page.command("validate")[0] == wanted, yaml
    for language, declaration in (("python", "class Person"), ("rust", "pub struct Person"),
                                  ("typescript", "export type Person")):
        state, output = page.command(language)
        assert state == "succeeded" and declaration in output and "dol_fail(" not in output, output
    page.picture("imported")


def a_bad_link_is_reported(page):
    page.load(link(ENDLESS)[:-20])
    assert "damaged or incomplete" in page.text("#message")
    page.load(link(" " * 50_000_000))
    assert "larger than 1 MiB" in page.text("#message")


def an_endless_loop_can_be_cancelled(page):
    page.load(link(ENDLESS, "spin()"))
    page.click("[data-command=run]")
    assert page.text("#state") == "running"
    page.click("#stop")
    page.wait("document.getElementById('state').textContent === 'stopped'")
    page.replace("n >= 0", "n < 6")
    assert page.command("run") == ("succeeded", "6\n")


def deep_inputs_reach_the_limits_of_dolc_first(page):
    for name, body in DEEP.items():
        page.load(link(f"module a\n\npub fun f(x: Int64) -> Int64 {{ {body} }}\n", "f(1)"))
        state, output = page.command("run")
        assert state == "failed" and ("E0205" in output or '"trap"' in output), (name, output[-300:])


def every_example_opens_and_fits_a_phone(page):
    page.emulate(390, 844, "light")
    for index in reversed(range(page.evaluate("document.querySelectorAll('[data-example]').length"))):
        before = page.source()
        page.evaluate(f"""{{ const menu = document.getElementById('examples')
            menu.value = '{index}'
            menu.dispatchEvent(new Event('change')) }}""")
        page.wait(f"document.getElementById('source').value !== {json.dumps(before)}")
        assert page.checked() == "No problems", page.text("#problems")
    page.command("test")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    page.picture("phone")


def the_page_is_small_and_loads_nothing(page):
    assert os.path.getsize(PAGE) <= 1_500_000
    assert page.evaluate("performance.getEntriesByType('resource').every((r) => !/^(http|file)/.test(r.name))")


def main():
    page = Page(f"{SCRATCH}/profile")
    try:
        page.emulate(1280, 800, "light")
        for check in (the_first_example_is_refuted_and_proved_after_the_fix, a_draft_survives_a_reload_and_a_link,
                      a_mistake_is_underlined_and_fixed, the_editor_indents_and_formats,
                      a_link_carries_the_source_and_no_markup, a_bad_link_is_reported,
                      a_schema_is_imported_and_a_document_is_validated,
                      an_endless_loop_can_be_cancelled, deep_inputs_reach_the_limits_of_dolc_first,
                      every_example_opens_and_fits_a_phone, the_page_is_small_and_loads_nothing):
            check(page)
            print("ok", check.__name__.replace("_", " "))
    finally:
        page.close()


main()
