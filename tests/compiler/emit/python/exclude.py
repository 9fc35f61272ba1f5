"""Compares pydantic's include and exclude on generated classes with those on equivalent models."""
import unittest

import pydantic
from fastapi import FastAPI
from fastapi.testclient import TestClient
from pydantic_core import PydanticSerializationError

import filters as f


class User(pydantic.BaseModel):
    name: str
    password_hash: str = pydantic.Field(alias="passwordHash")
    from_: str | None = pydantic.Field(None, alias="from")


class Team(pydantic.BaseModel):
    lead: User
    members: list[User]
    by_name: dict[str, User]
    by_number: dict[int, User]
    notes: dict[str, str | None]


USER = {"name": "a", "passwordHash": "SECRET", "from": None}
OTHER = {"name": "b", "passwordHash": "SECRET", "from": "c"}
TEAM = {"lead": USER, "members": [USER, OTHER, USER], "by_name": {"a": USER, "b": OTHER},
        "by_number": {"9": USER, "10": OTHER}, "notes": {"a": None}}
HASH = {"password_hash"}
FILTERS = [
    set(), {"lead"}, {"unknown"}, {"lead": HASH}, {"lead": {"from_": True}, "notes": True},
    {"members": {0}}, {"members": {-1: HASH}}, {"members": {"__all__": HASH, 1: {"name"}}},
    {"by_name": {"a"}}, {"by_name": {"__all__": HASH}}, {"by_number": {10: HASH}},
]


def envelope(team):
    model = pydantic.create_model("Envelope", teams=(list[team], ...))
    return model.model_validate({"teams": [TEAM, TEAM]})


class Filters(unittest.TestCase):
    def test_like_a_model(self):
        ours, theirs = envelope(f.Team), envelope(Team)
        cases = [{}, {"include": {"lead"}, "exclude": {"lead": HASH}}]
        cases += [{kind: names} for kind in ("include", "exclude") for names in FILTERS]
        for case in cases:
            for exclude_none in (False, True):
                options = {kind: {"teams": {"__all__": names}} for kind, names in case.items()}
                options |= {"by_alias": True, "exclude_none": exclude_none}
                with self.subTest(options):
                    self.assertEqual(ours.model_dump(**options),
                                     theirs.model_dump(mode="json", **options))
                    self.assertEqual(ours.model_dump_json(**options),
                                     theirs.model_dump_json(**options))

    def test_fastapi(self):
        app = FastAPI()

        @app.get("/", response_model_exclude=HASH, response_model_exclude_none=True)
        def user() -> f.User:
            return f.User.from_dict(USER)

        self.assertEqual(TestClient(app).get("/").json(), {"name": "a"})

    def test_what_cannot_be_applied_is_refused(self):
        for cls, data, options in [
            (f.User, USER, {"exclude": {"passwordHash"}}),
            (f.User, USER, {"exclude_unset": True}),
            (f.Team, TEAM, {"exclude_defaults": True}),
            (f.Login, {"Known": {"user": USER}}, {"exclude": {"user"}}),
            (f.Login, {"Known": {"user": USER}}, {"exclude_none": True}),
            (f.Admin, USER, {"exclude": HASH}),
            (f.Open, {"name": "a", "token": "SECRET"}, {"exclude": {"others"}}),
        ]:
            with self.subTest(cls=cls, options=options):
                dump = pydantic.TypeAdapter(cls).dump_json
                with self.assertRaisesRegex(PydanticSerializationError, "cannot"):
                    dump(cls.from_dict(data), **options)

    def test_what_has_no_effect_is_accepted(self):
        data = {"name": "a", "token": "b"}
        dump = pydantic.TypeAdapter(f.Open).dump_python
        self.assertEqual(dump(f.Open.from_dict(data), exclude_none=True), data)

    def test_by_alias(self):
        team = f.Team.from_dict(TEAM)
        self.assertEqual(pydantic.TypeAdapter(f.Team).dump_python(team, by_alias=False, mode="json"),
                         Team(**TEAM).model_dump(by_alias=False, mode="json"))


unittest.main()
