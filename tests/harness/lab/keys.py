"""Keys for the nodes of tests. Deriving a new key takes longer than most checks, so key_caches.txt has
the key.cache of each, in hexadecimal. A node verifies it, and so a wrong line only costs time."""
import os
import pathlib
import random


def shuffled_keys():
    """Returns pairs of a key file's text and its cache. The seed of a key is its line number."""
    lines = pathlib.Path(__file__).with_name("key_caches.txt").read_text().split()
    keys = [(f"{number:064x}\n", bytes.fromhex(line)) for number, line in enumerate(lines, 1)]
    random.SystemRandom().shuffle(keys)
    return keys


def provide_keys(node, unused, *names):
    """Moves keys from `unused` to a new data directory, where `enr init` and `enr join` adopt them."""
    if len(unused) < len(names) or os.path.exists(node.directory):
        return
    os.mkdir(node.directory, 0o700)
    for name in names:
        text, cache = unused.pop()
        node.write(name, text)
        with open(node.path(name)) as file:
            os.fsync(file.fileno())  # a test may cut the power
        node.write("key.cache", cache, "ab")
