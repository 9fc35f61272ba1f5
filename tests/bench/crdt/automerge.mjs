// Does the steps of measure.c with Automerge, and prints the same figures. It calls the WebAssembly
// backend directly, because the JavaScript layer also rebuilds an immutable view after each change.
// Automerge has no set, so a set is a map whose values are `true`.
// usage: node automerge.mjs map|set|counter UPDATES
import * as Automerge from "@automerge/automerge";

const DELTAS = 5, REPETITIONS = 9;
const kind = process.argv[2], count = Number(process.argv[3]) - DELTAS;

function update(doc, i) {
    const key = `key${i * 7919 % 1000003}`;
    if (kind === "counter")
        doc.increment("_root", "views", 1);
    else
        doc.put("_root", key, kind === "map" ? i : true);
}

// Returns the time that a copy of `base` takes to merge the messages.
function timeMerges(base, messages, merge) {
    let best = Infinity;
    for (let r = 0; r < REPETITIONS; r++) {
        const doc = base.fork();
        const start = process.cpuUsage();
        for (const message of messages)
            merge(doc, message);
        const used = process.cpuUsage(start);
        best = Math.min(best, (used.user + used.system) * 1000);
        const size = kind === "counter" ? doc.get("_root", "views") : doc.length("_root");
        if (Number(size) !== count + DELTAS)
            throw new Error(`the merge has ${size} updates`);
        doc.free();
    }
    return best;
}

// The initial updates are one change, which is the most compact history.
const author = Automerge.getBackend(Automerge.init());
if (kind === "counter")
    author.put("_root", "views", 0, "counter");
for (let i = 0; i < count; i++)
    update(author, i);
author.commit();
const base = author.fork();
const deltas = [];
for (let i = 0; i < DELTAS; i++) {
    update(author, count + i);
    author.commit();
    deltas.push(author.getLastLocalChange());
}
const whole = author.save();
console.log(Math.round(timeMerges(base, deltas, (doc, d) => doc.applyChanges([d])) / DELTAS),
    timeMerges(base, [whole], (doc, bytes) => doc.loadIncremental(bytes)),
    deltas[0].length, whole.length);
