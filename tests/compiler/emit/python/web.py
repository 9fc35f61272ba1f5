"""Tests the FastAPI example, and a second package in the same process and application."""
import unittest

import pydantic
from fastapi.testclient import TestClient

import features as f
import orders
from app import app
from features.wanted import Job

ORDER = {"id": 1, "customer": "Ada", "status": "open", "total": 600,
         "lines": [{"sku": "A", "quantity": 2, "cents": 300}]}


class Envelope(pydantic.BaseModel):
    trees: list[f.Tree]
    shape: f.Shape | None = None


@app.post("/jobs")
def job(body: Job) -> Job:
    return body


@app.post("/shapes")
def shape(body: f.Shape, light: f.Light = f.Light.Red) -> tuple[f.Shape, f.Light]:
    return body, light


@app.post("/envelopes")
def envelope(body: Envelope) -> Envelope:
    return body


@app.get("/shares/{share}")
def share(share: f.Percent, name: f.Name) -> tuple[f.Percent, f.Name]:
    return share, name


@app.post("/accounts")
def account(body: f.Account) -> None:
    pass


def references(node):
    if isinstance(node, dict):
        yield from [node["$ref"]] if "$ref" in node else []
        node = list(node.values())
    for child in node if isinstance(node, list) else []:
        yield from references(child)


class Web(unittest.TestCase):
    client = TestClient(app)

    def errors(self, path, **request):
        response = self.client.post(path, **request)
        self.assertEqual(response.status_code, 422, response.text)
        return [(error["type"], *error["loc"]) for error in response.json()["detail"]]

    def test_an_order_is_stored(self):
        response = self.client.post("/orders", json=ORDER)
        self.assertEqual((response.status_code, response.json()), (201, {"id": 1, "to_pay": 1090}))
        self.assertEqual(orders.Order.from_json(self.client.get("/orders/1").text),
                         orders.Order.from_dict(ORDER))

    def test_errors_have_their_place(self):
        line = {"sku": "A", "quantity": 0, "cents": 300}
        order = ORDER | {"status": "lost", "lines": [line], "total": 0}
        self.assertEqual(self.errors("/orders", json=order),
                         [("no_variant", "body", "status"),
                          ("constraint", "body", "lines", 0, "quantity")])
        detail = self.client.post("/orders", json=ORDER | {"total": 1}).json()["detail"]
        self.assertEqual((detail[0]["msg"], detail[0]["ctx"]["rule"]),
                         ("The total must be the sum of the lines.", "adds_up"))
        self.assertEqual(self.errors("/envelopes", json={"trees": [{"children": [{}]}]}),
                         [("missing_key", "body", "trees", 0, "children", 0, "children")])

    def test_hostile_bodies(self):
        json = {"content-type": "application/json"}
        for body in b"[]", b'{"id": NaN}', b'{"\\ud800": 1}', b'{"customer": "\\ud800"}':
            self.assertTrue(self.errors("/orders", content=body, headers=json))
        text = {"content-type": "text/plain"}
        self.assertTrue(self.errors("/orders", content=b"\xff", headers=text))

    def test_responses_have_the_json_form(self):
        body = {"$id": "a", "runs-on": "arm/v8", "trigger": {"kind": "on-push", "branch": "main"}}
        self.assertEqual(self.client.post("/jobs", json=body).json(), body)
        body = {"Circle": {"radius": 3}}
        self.assertEqual(self.client.post("/shapes?light=amber", json=body).json(), [body, "amber"])
        body = {"trees": [{"children": []}], "shape": "Empty"}
        self.assertEqual(self.client.post("/envelopes", json=body).json(), body)

    def test_numbers_in_parameters(self):
        self.assertEqual(self.client.get("/shares/7?name=8").json(), [7, "8"])
        for text, code in ("101", "constraint"), ("256", "range"), ("7x", "type"):
            detail = self.client.get(f"/shares/{text}?name=a").json()["detail"]
            self.assertEqual((detail[0]["type"], detail[0]["loc"]), (code, ["path", "share"]))
        validate = pydantic.TypeAdapter(f.Percent).validate_python
        self.assertRaises(pydantic.ValidationError, validate, "7", strict=True)

    def test_personal_values_are_not_echoed(self):
        response = self.client.post("/accounts", json={"user": "a", "password": "hunter2"})
        self.assertEqual(response.status_code, 422)
        self.assertNotIn("hunter2", response.text)

    def test_openapi(self):
        document = self.client.get("/openapi.json").json()
        schemas, prefix = document["components"]["schemas"], "#/components/schemas/"
        self.assertLessEqual(set(references(document)), {prefix + name for name in schemas})
        body = document["paths"]["/orders"]["post"]["requestBody"]["content"]["application/json"]
        self.assertEqual(body["schema"]["$ref"], prefix + "Order")
        self.assertEqual(schemas["Order"]["properties"]["lines"]["items"],
                         {"$ref": prefix + "Line"})
        self.assertEqual(schemas["Line"]["properties"]["quantity"]["maximum"], 1000)
        self.assertEqual(list(references(schemas["Tree-Input"])), [prefix + "Tree-Input"])
        for schema in schemas.values():
            self.assertNotIn("$defs", schema)
        self.assertIn("runs-on", schemas["Job"]["properties"])

    def test_numbers_in_keys_and_unions(self):
        keys = pydantic.TypeAdapter(dict[f.Percent, bool])
        self.assertEqual(keys.validate_json(keys.dump_json({f.Percent(5): True})), {5: True})
        self.assertEqual(pydantic.TypeAdapter(f.Percent | str).validate_python("5"), "5")

    def test_a_default_is_not_a_schema(self):
        properties = pydantic.TypeAdapter(f.Link).json_schema()["properties"]
        self.assertEqual(properties["default"],
                         {"$ref": "#/$defs/Point", "default": {"x": 0, "y": 0}})
        self.assertNotIn("default", properties["target"])

    def test_a_case_is_a_type_of_its_own(self):
        both = pydantic.TypeAdapter(tuple[f.Shape.Circle, f.Shape])
        circle = {"Circle": {"radius": 3}}
        self.assertEqual(both.validate_python([circle, "Empty"])[1], f.Shape.Empty())
        self.assertRaises(pydantic.ValidationError, both.validate_python, ["Empty", circle])

    def test_packages_do_not_mix(self):
        self.assertIsNot(orders.ValidationError, f.ValidationError)
        self.assertRaises(orders.ValidationError, orders.shipping, f.ORIGIN)


unittest.main()
