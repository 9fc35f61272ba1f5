# RUN
# CHECKS: 1
# SIMULATED
# SLOW
# NEEDS: enr:gateway
"""An author writes more notes than its quota allows, and all nodes keep the same ones."""

from gateway.household import household
from lab import check, expect, main
from memory.notes import (add, addition, append_entries, await_memory, await_texts, body, call,
                          id_of)


@check
def all_nodes_apply_an_authors_quota(lab):
    a, b = household(lab, "a", "b")
    await_texts([a, b], {add(b, "small"): "small"})
    b.stop()
    large = [addition(b"%d" % i, "large", bytes=16384) for i in range(4100)]
    append_entries(b, [body("Add", one) for one in large])
    b.start()
    expect(call(b, "POST", "/home", {"text": "x"})[0] == 507, "a node exceeds its quota")
    for node in a, b:
        await_memory(node, notes=4096, waiting=0)
        statuses = [call(node, "GET", "/large/" + id_of(b.id, large[i]))[0] for i in (4094, 4095)]
        expect(statuses == [200, 404], str(statuses))
    add(a, "another author")


main()
