"""Measures JSON bytes to a validated order. pydantic and msgspec get the rules of orders.dol."""
import enum
import json
import random
import time
from typing import Annotated

import msgspec
import pydantic
from msgspec import Meta
from pydantic import Field

import orders

ROUNDS = 15
Status = enum.Enum("Status", {name: name for name in ("open", "paid", "shipped")})


def adds_up(order):
    if order.total != sum(line.quantity * line.cents for line in order.lines):
        raise ValueError("The total must be the sum of the lines.")
    return order


class PydanticLine(pydantic.BaseModel, extra="forbid"):
    sku: Annotated[str, Field(min_length=1, max_length=32)]
    quantity: Annotated[int, Field(ge=1, le=1000)]
    cents: Annotated[int, Field(ge=0, le=10**6)]


class PydanticOrder(pydantic.BaseModel, extra="forbid"):
    id: Annotated[int, Field(gt=0)]
    customer: Annotated[str, Field(min_length=1, max_length=64)]
    status: Status
    express: bool = False
    note: str | None = None
    lines: Annotated[list[PydanticLine], Field(min_length=1)]
    total: Annotated[int, Field(ge=0)]
    check = pydantic.model_validator(mode="after")(adds_up)


class MsgspecLine(msgspec.Struct, forbid_unknown_fields=True):
    sku: Annotated[str, Meta(min_length=1, max_length=32)]
    quantity: Annotated[int, Meta(ge=1, le=1000)]
    cents: Annotated[int, Meta(ge=0, le=10**6)]


class MsgspecOrder(msgspec.Struct, forbid_unknown_fields=True, kw_only=True):
    id: Annotated[int, Meta(gt=0)]
    customer: Annotated[str, Meta(min_length=1, max_length=64)]
    status: Status
    express: bool = False
    note: str | None = None
    lines: Annotated[list[MsgspecLine], Meta(min_length=1)]
    total: Annotated[int, Meta(ge=0)]
    __post_init__ = adds_up


DECODERS = {
    "DOL": orders.Order.from_json,
    "pydantic": PydanticOrder.model_validate_json,
    "msgspec": msgspec.json.Decoder(MsgspecOrder).decode,
}


def make_order(rng, count, error=0):
    lines = [dict(sku=f"SKU-{rng.randrange(10**6):06}", quantity=rng.randint(1, 20),
                  cents=rng.randrange(20_000)) for _ in range(count)]
    total = sum(line["quantity"] * line["cents"] for line in lines)
    order = dict(id=rng.randint(1, 10**6), customer=f"Customer {rng.randrange(10**5)}",
                 status=rng.choice(list(Status)).value, express=rng.random() < 0.5,
                 note=rng.choice(["Leave it at the door", None]), lines=lines, total=total + error)
    return json.dumps(order, separators=(",", ":")).encode()


def check_verdicts(rng, count):
    good, bad = make_order(rng, count), make_order(rng, count, error=1)
    for name, decode in DECODERS.items():
        assert len(decode(good).lines) == count
        try:
            decode(bad)
        except (ValueError, msgspec.ValidationError):
            continue
        raise AssertionError(f"{name} accepts a wrong total")


def microseconds(texts):
    best = dict.fromkeys(DECODERS, float("inf"))
    for _ in range(ROUNDS):
        for name, decode in DECODERS.items():
            start = time.process_time()
            for text in texts:
                decode(text)
            best[name] = min(best[name], (time.process_time() - start) / len(texts) * 1e6)
    return best


def main():
    rng = random.Random(1)
    print(f"decode_python: best of {ROUNDS} rounds, and in brackets as a multiple of DOL's time")
    for count, documents in (3, 3000), (200, 80), (3000, 6):
        check_verdicts(rng, count)
        best = microseconds([make_order(rng, count) for _ in range(documents)])
        cells = (f"{name} {us:.1f} us ({us / best['DOL']:.2f})" for name, us in best.items())
        print(f"{count:6} lines:", ", ".join(cells))


main()
