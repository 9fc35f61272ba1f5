"""See memory.sh. The notes have 20 words with the frequencies of Zipf's law, and 384 dimensions. A
node is measured through its socket. The baseline is SQLite in this process, without HTTP or JSON."""
import itertools
import random
import shutil
import sqlite3
import statistics
import time

from gateway.household import engine, machine
from lab import Lab
from sizes import pick
from memory.notes import (MODEL, addition, append_entries, await_memory, body, call, search,
                          store_notes)

QUOTA, DIMENSIONS = 25_000, 384
draw = random.Random(1)
WORDS = [f"w{i}x" for i in range(20_000)]
WEIGHTS = list(itertools.accumulate(1 / (rank + 20) for rank in range(len(WORDS))))


def sentence(words):
    return " ".join(draw.choices(WORDS, cum_weights=WEIGHTS, k=words))


def median_ms(action, queries):
    times = []
    for query in queries:
        start = time.perf_counter()
        action(query)
        times.append(1000 * (time.perf_counter() - start))
    return statistics.median(times)


def fill(lab, texts):
    """Returns a stopped node with all notes. Several nodes have written them, because of the quota."""
    vector = [draw.uniform(-1, 1) for _ in range(DIMENSIONS)]
    stub = engine(lab, lambda request: request.whole(200, {"data": [{"embedding": vector}]}), models=[MODEL])
    reader = machine(lab, "reader", stub, settings="[memory]\nconsolidate = false")
    call(reader, "GET", "")
    authors = [machine(lab, f"author{i}") for i in range(0, len(texts), QUOTA)]
    for node in lab.nodes:
        node.stop()
    for i, author in enumerate(authors):
        own = [(addition(text.encode()), text.encode()) for text in texts[i * QUOTA:(i + 1) * QUOTA]]
        append_entries(author, [body("Add", added) for added, _ in own])
        author.notes = [(author.id, added, text, draw.randbytes(DIMENSIONS)) for added, text in own]
    reader.start()
    for i, author in enumerate(authors):
        author.start()
        await_memory(reader, missing_texts=min(len(texts), (i + 1) * QUOTA))
        author.stop()
    reader.stop()
    sqlite3.connect(reader.directory + "/memory.db", isolation_level=None).execute("DELETE FROM notes").connection.close()
    store_notes(reader, [note for author in authors for note in author.notes])
    return reader


def baseline(path, texts, queries):
    database = sqlite3.connect(path)
    database.execute("CREATE VIRTUAL TABLE notes USING fts5 (text, tokenize = 'porter unicode61')")
    database.execute("CREATE TABLE plain (text, vector)")
    with database:
        database.executemany("INSERT INTO notes VALUES (?)", zip(texts))
        database.executemany("INSERT INTO plain VALUES (?, randomblob(?))", [(text, DIMENSIONS) for text in texts])
    by_words = "SELECT text FROM notes WHERE notes MATCH ? ORDER BY bm25(notes) LIMIT 10"
    return (median_ms(lambda query: database.execute(by_words, [query.replace(" ", " OR ")]).fetchall(), queries),
            median_ms(lambda _: database.execute("SELECT max(vector) FROM plain").fetchall(), queries))


print("  median of 31 queries of three words, in ms")
print(f"  {'notes':>7} {'text':>7} {'SQLite FTS5':>12} {'meaning':>8} {'SQLite scan':>12} {'auto':>7} {'start':>7} {'RAM':>7}")
for count in pick([1_000, 100_000], [100]):
    lab, texts, queries = Lab(), [sentence(20) for _ in range(count)], [sentence(3) for _ in range(31)]
    try:
        node = fill(lab, texts)
        started = time.perf_counter()
        node.start()
        start_ms = 1000 * (time.perf_counter() - started)
        await_memory(node, notes=count, missing_texts=0, unembedded=0, model=MODEL)
        text, meaning, auto = (median_ms(lambda query: search(node, query, mode=mode), queries)
                               for mode in ("text", "meaning", "auto"))
        words, scan = baseline(lab.directory + "/baseline.db", texts, queries)
        print(f"  {count:7,} {text:7.1f} {words:12.1f} {meaning:8.1f} {scan:12.1f} {auto:7.1f} {start_ms:7.0f} "
              f"{node.megabytes():4} MB", flush=True)
    finally:
        lab.close()
        shutil.rmtree(lab.directory)
