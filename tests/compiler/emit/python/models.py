"""Uses the package of tests/compiler/data/models.dol. With the argument `web`, also in FastAPI."""
import datetime
import pathlib
import pickle
import sys
from decimal import Decimal
from typing import Annotated
from unittest import mock
from uuid import UUID

import models as m


def issue_of(call):
    try:
        call()
    except m.ValidationError as error:
        assert type(error) is m.ValidationError
        return error.issues[0]
    raise AssertionError("no issue")


assert [path.name for path in pathlib.Path(m.__file__).parent.glob("*.so")] == ["_native.abi3.so"]
seen = datetime.datetime(2026, 1, 31, 12, tzinfo=datetime.timezone(datetime.timedelta(hours=2)))
user = m.User(name="Ada", id=UUID(int=1), password_hash="x", born="1990-02-03", seen=seen, mail="a@b.c")
assert (user.id, user.born, user.seen) == (UUID(int=1), datetime.date(1990, 2, 3), seen)
assert m.User.from_json(user.to_json()) == user == pickle.loads(pickle.dumps(user))
assert user.replace(seen="2016-12-31T23:59:60Z").seen.microsecond == 999_999
assert issue_of(lambda: user.replace(born="0000-01-01")).code == "range"
assert user.greeting() == "Hi Ada" and user.earn(5).points == 5

line = m.Line(price=Decimal("12.50"), quantity=3)
assert line.price == Decimal("12.5") and line.gross("0.19") == Decimal("44.62")
assert line.to_json() == '{"price":"12.5","quantity":3}' and str(m.Price(100)) == "100"
for price in 12.5, "NaN", "x", Decimal("1.0000001"), Decimal("1e30"), True:
    assert issue_of(lambda: m.Line(price=price, quantity=1)).path == ("price",)
assert issue_of(lambda: m.Line(price=0, quantity=1)).limit == {"minimum": 0.01}

child = m.Category(name="a", parent=m.Category(name="b"))
assert child.depth() == 1 and m.Category.from_dict(child.to_dict()).parent.name == "b"
assert m.Filter.from_json('{"op":"not","arg":{"op":"eq","field":"a"}}').arg == m.Filter.Eq(field="a")
assert "as `One`: expected a string, found a number, at /id" in issue_of(lambda: m.Tree.from_dict({"id": 7})).reasons
assert m.Level(5) is m.Level.High and m.Payment.variants() == (m.Payment.Card, m.Payment.Cash)
assert m.UserPage.from_json('{"items":[],"total":0}').items == ()
assert user.replace(**m.UserPatch.from_json('{"mail":null,"age":30}').given()) == user.replace(mail=None, age=30)

query = [("limit", "5"), ("archived", "On"), ("tags", "a"), ("level", "5"), ("after", "")]
assert m.Search.from_strings(query) == m.Search(limit=5, archived=True, tags=["a"], level=m.Level.High)
assert m.Search.from_strings([("tags", "a"), ("tags", "b")]).tags == ("a", "b")
for key, value in ("limit", "5x"), ("limit", "1.5"), ("limit", "0"), ("archived", "maybe"), ("level", "2"):
    assert issue_of(lambda: m.Search.from_strings({key: value})).path == (key,)

assert m.Search.from_strings([("archived", "0"), ("archived", "1")]).archived
assert issue_of(lambda: m.Line.from_strings({"price": "1", "quantity": ""})).message == "is required"
assert m.Search.from_strings({"tags": False}).tags == ()
assert m.UserPatch.from_strings({"mail": "", "age": ""}).to_json() == '{"mail":null}'
assert issue_of(lambda: m.UserPatch.from_strings({"name": ""})).limit == {"minLength": 2}
assert issue_of(lambda: m.Search.from_strings({"limit": "1", "other": "\udce9"})).code == "unknown_key"
assert m.UserPatch(mail="a@b.c").to_json() == '{"mail":"a@b.c"}' and "decimal" not in m.__all__

# The rules hold for the values that Python has, not only for their texts.
a, b = "aaaaaaaa-0000-0000-0000-000000000000", "bbbbbbbb-0000-0000-0000-000000000000"
review = {"author": a, "approvers": [b.upper()], "opened": "2026-01-01T00:00:00.0000001Z",
          "closed": "2026-01-02T00:00:00Z"}
assert m.Review.from_dict(review).approvers == {UUID(b)}
for change, code in [({"approvers": [b, b.upper()]}, "duplicate_key"), ({"approvers": [a.upper()]}, "constraint"),
                     ({"closed": "2026-01-01T00:00:00.0000002Z"}, "constraint")]:
    assert issue_of(lambda: m.Review.from_dict(review | change)).code == code
assert issue_of(lambda: m.Review(**review | {"approvers": {a.upper()}})).code == "constraint"

# The server's own mistake must not become an error of the request, which FastAPI sends to the client.
with mock.patch.dict(sys.modules, {"fastapi.exceptions": mock.Mock()}):
    assert issue_of(lambda: user.replace(points=300)).values

if sys.argv[1:] == ["web"]:
    import pydantic
    from fastapi import Depends, FastAPI
    from fastapi.testclient import TestClient

    app = FastAPI()

    @app.get("/query")
    def search(query: Annotated[m.Search, m.Search.from_query()]) -> m.Search:
        return query

    @app.post("/form")
    def form(line: Annotated[m.Line, m.Line.from_form()]) -> m.Price:
        return line.price

    @app.get("/depends")
    def depends(leaf: Annotated[m.Payment.Card, Depends()]) -> dict:
        return {"data": leaf}

    @app.patch("/user", response_model_exclude={"password_hash"})
    def patch(changes: m.UserPatch) -> m.User:
        return user.replace(**changes.given())

    @app.get("/users", response_model=list[m.PublicUser])
    def users():
        return [user]

    @app.post("/category")
    def echo(category: m.Category) -> m.Category:
        return category

    @app.get("/directory", response_model=m.Directory)
    def directory():
        return {"users": {"a": [user, None]}}

    client = TestClient(app)
    public, none = client.get("/directory").json()["users"]["a"]
    assert public["name"] == user.name and "password_hash" not in public and none is None
    try:
        raise AssertionError(pydantic.TypeAdapter(m.PublicUser | None).dump_json(user))
    except ValueError as error:
        assert "expected PublicUser, not User" in str(error)
    assert b"password_hash" in pydantic.TypeAdapter(m.PublicUser | m.User).dump_json(user)
    assert pydantic.TypeAdapter(m.UserPatch).dump_python(m.UserPatch(mail=m.Some(None)), exclude_none=True) == {}
    for depth, status in (200, 200), (300, 422):
        category = None
        for _ in range(depth):
            category = {"name": "a", "parent": category}
        assert client.post("/category", json=category).status_code == status
    (public,) = client.get("/users").json()
    assert public["name"] == user.name and "password_hash" not in public
    assert client.get("/query?limit=5&tags=a&tags=b").json()["tags"] == ["a", "b"]
    (error,) = client.get("/query?limit=500").json()["detail"]
    assert (error["loc"], error["ctx"]["maximum"]) == (["query", "limit"], 100)
    assert client.post("/form", data={"price": "1.50", "quantity": "2"}).json() == "1.5"
    assert client.get("/depends?month=3").json() == {"data": {"Card": {"month": 3}}}
    assert "values" not in error["ctx"]
    failed = TestClient(app, raise_server_exceptions=False).patch("/user", json={"points": 300})
    assert (failed.status_code, failed.text) == (500, "Internal Server Error")
    changed = client.patch("/user", json={"mail": None}).json()
    assert changed["mail"] is None and changed["born"] == "1990-02-03" and "password_hash" not in changed
    parameters = app.openapi()["paths"]["/query"]["get"]["parameters"]
    assert [one["name"] for one in parameters] == ["limit", "after", "archived", "tags", "level"]
    assert parameters[0]["schema"]["default"] == 20
    assert app.openapi()["components"]["schemas"]["LineStrings"]["required"] == ["price", "quantity"]
