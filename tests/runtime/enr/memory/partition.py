"""A partition of three nodes that write notes, for any transport."""
from lab import expect, until
from memory.notes import add, await_texts, delete, files_with, listed, texts


def purge(node, note):
    delete(node, note, purge="true")


def survive_a_partition(lab, a, b, c):
    """The sides take turns in running, which to them is the same as a partition."""
    kept, left, right, both = (add(a, text) for text in ("kept", "secret-left", "secret-right", "secret-both"))
    expect(until(lambda: len(texts(b)) == len(texts(c)) == 4), "the notes are not replicated")
    c.kill()
    expected, chain = {kept: "kept"}, []
    for turn in range(6):
        writer = (a, b)[turn % 2]
        expect(until(lambda: set(chain) <= set(texts(writer))), "a note does not reach the same side")
        chain.append(add(writer, f"reply {turn}"))
        expected[chain[-1]] = f"reply {turn}"
    purge(b, left), purge(a, both)
    a.kill(), b.kill()
    c.start()
    purge(c, right), purge(c, both), purge(c, add(c, "secret-brief"))
    expected[add(c, "alone")] = "alone"
    a.start(wait=False), b.start(wait=False)

    def has_converged():
        seen = texts(c)
        visible = [bool(seen.get(note)) for note in chain if note in seen]
        expect(all(note in seen for note in chain[:len(visible)]), f"a reply is visible before its cause: {seen}")
        return seen == expected
    expect(until(has_converged), lambda: str(texts(c)))
    await_texts([a, b], expected)
    expect(listed(a) == listed(b) == listed(c), "the nodes disagree on an author or a time")
    expect(not (found := files_with(lab.directory, b"secret-")), f"a deleted text is in {found}")
    return expected
