# RUN
# CHECKS: 1
# SIMULATED
# SLOW
# NEEDS: enr:gateway
"""A node that needs 45 seconds for each note, which is long enough to be declared dead."""
import signal
import threading

from gateway.household import household, machine
from lab import check, expect, main, until
from memory.notes import (add, await_memory, await_texts, embed, embedder, texts)


@check
def a_slow_node_holds_up_nobody_and_loses_nothing(lab):
    """The node is frozen, and its model is stalled, for as long as the others work and another
    45 seconds."""
    released = threading.Event()
    lab.cleanups.append(released.set)
    a, b = household(lab, "a", "b")
    slow = machine(lab, "slow", embedder(lab, lambda request: released.wait() and embed(request)))
    lab.cleanups.append(lambda: slow.process.send_signal(signal.SIGCONT))
    expected = {}
    for turn in range(2):
        expected[add(slow, f"slow {turn}")] = f"slow {turn}"
        slow.process.send_signal(signal.SIGSTOP)
        for writer, reader in [(a, b), (b, a)] * 3:
            expected[note := add(writer, "fast", "home")] = "fast"
            expect(until(lambda: texts(reader)[note] == "fast"), "a note waits for the slow node")
        a.let_run(45)
        slow.process.send_signal(signal.SIGCONT)
    await_texts([a, b, slow], expected)
    released.set()
    await_memory(b, unembedded=0)


main()
