"""A node's status page in Chromium. If $SCREENSHOTS names a directory, it receives a screenshot of
each state that a test checks with expect_fit."""
import itertools
import os
import re

from gateway.browser import Browser
from lab import expect, until


def link_of(node, *options):
    return re.search(r"http\S+#token=\S+", node.enr("status", *options).stdout)[0]


class Page(Browser):
    def __init__(self, lab, link):
        super().__init__(f"{lab.directory}/browser")
        lab.cleanups.append(self.close)
        self.emulate(1280, 800, "light")
        self.call("Page.navigate", url=link)
        self.await_text("summary", "online")

    def await_true(self, expression):
        expect(until(lambda: self.evaluate(expression)), f"not true: {expression}")

    def text(self, element):
        """Returns what a user sees of an element in the current tab."""
        return self.evaluate(f"$('{element}').checkVisibility() ? $('{element}').innerText : ''") or ""

    def await_text(self, element, *words):
        expect(until(lambda: all(word in self.text(element) for word in words)),
               lambda: f"#{element} lacks {words}: {self.text(element)}")

    def click(self, label):
        """Clicks the last visible button with this label, which is that of the dialog if one is open."""
        self.await_true("[...document.querySelectorAll('button')].findLast(one => one.checkVisibility() && "
                        f"!one.disabled && one.textContent === '{label}').click() ?? true")

    def press(self, key):
        for kind in "keyDown", "keyUp":
            self.call("Input.dispatchKeyEvent", type=kind, key=key)

    def expect_fit(self, state):
        for width, scheme in itertools.product((360, 1280), ("dark", "light")):
            self.emulate(width, 800, scheme)
            self.await_true(f"innerWidth === {width} && (render(), document.documentElement.scrollWidth <= {width})")
            if directory := os.environ.get("SCREENSHOTS"):
                self.screenshot(f"{directory}/{state}-{width}-{scheme}.png")
