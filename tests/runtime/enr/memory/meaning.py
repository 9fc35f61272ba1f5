"""See meaning.sh."""
import asyncio
import os

import mcp
import numpy
import onnxruntime
import tokenizers

from gateway.household import engine, machine
from lab import check, expect, main
from memory.notes import await_memory

MODEL = "all-MiniLM-L6-v2"
# No question has a word of its note.
NOTES = {"The spare key is with the neighbours at number 12.": "who can unlock our front door",
         "Grandma cannot eat peanuts or shellfish.": "food allergies in our family",
         "The Volvo needs new winter tyres before December.": "car maintenance",
         "Rex gets his rabies shot every March.": "dog vaccination",
         "The router password is on a sticker in the office.": "connecting to wifi"}


def minilm():
    """Returns the answer of a model server: the mean of the model's outputs for a text's tokens."""
    tokenizer = tokenizers.Tokenizer.from_file(os.environ["MINILM"] + "/tokenizer.json").compile()
    session = onnxruntime.InferenceSession(os.environ["MINILM"] + "/onnx/model.onnx")

    def embedding(text):
        tokens = tokenizer.encode(text)
        ids = numpy.array([tokens.ids[:sum(tokens.attention_mask)]], dtype=numpy.int64)
        inputs = {"input_ids": ids, "attention_mask": numpy.ones_like(ids), "token_type_ids": numpy.zeros_like(ids)}
        return session.run(None, inputs)[0][0].mean(axis=0).tolist()
    return lambda request: request.whole(200, {"data": [{"embedding": embedding(text)} for text in request.body["input"]]})


def tool(node, name, **arguments):
    async def use():
        async with mcp.Client(f"http://127.0.0.1:{node.gateway}/mcp") as client:
            return [one.name for one in (await client.list_tools()).tools], await client.call_tool(name, arguments)
    names, result = asyncio.run(use())
    expect(name in names and not result.is_error, str(result))
    return result.structured_content


@check
def a_note_is_found_by_meaning_through_another_node(lab):
    laptop = machine(lab, "laptop")
    machine(lab, "tower", engine(lab, minilm(), models=[MODEL]))
    study = machine(lab, "study")
    ids = {text: tool(laptop, "add_note", text=text)["id"] for text in NOTES}
    await_memory(study, notes=len(NOTES), unembedded=0, model=MODEL)
    laptop.kill()
    for text, question in NOTES.items():
        expect(not tool(study, "search_notes", query=question, mode="text")["notes"], f"{question} has a word of a note")
        found = tool(study, "search_notes", query=question)
        best = found["notes"][0]
        expect((found["model"], best["id"], best["author"]["node"]) == (MODEL, ids[text], "laptop"), f"{question}: {found}")
    own = tool(study, "add_note", text="The bins go out on Tuesday.")["id"]

    def is_found():
        return own in [note["id"] for note in tool(study, "search_notes", query="bins")["notes"]]
    expect(is_found(), "a new note is not found")
    tool(study, "delete_note", id=own)
    expect(not is_found(), "a deleted note is found")


main()
