"""For mypy --strict, which also fails if a line with `type: ignore` has no error."""
from collections.abc import Mapping
from datetime import date, datetime
from typing import assert_type
from uuid import uuid4

import features as f
from features import parts

point = f.Point.from_json(b"{}")
assert_type(point.replace(x=1).sum(), int)
assert_type(f.Nested(list=[1], map={"a": [1]}).map, Mapping[f.Name, tuple[f.Percent, ...]])
assert_type(f.take([1]), tuple[int | None, tuple[int, ...]])
assert_type(f.Light.from_json("").to_json(), str)
f.Visit(ticket=uuid4(), day=f.formats.Date(date.today()), arrival=datetime.now())
f.Point(x="1")  # type: ignore[arg-type]
f.Point(y=1)  # type: ignore[call-arg]
point.x = 1  # type: ignore[misc]
point.replace(z=1)  # type: ignore[call-arg]
f.LIMIT = 1  # type: ignore[misc]

match f.Shape.from_json(""):
    case f.Shape.Point(inner):
        assert_type(inner, f.Point)
    case f.Shape.Circle(radius=radius):
        assert_type(radius, f.Percent)

match f.Shop.with_("a"):
    case f.Ok(shop):
        assert_type(shop.takings, int)
    case f.Err(error):
        assert_type(error, f.prelude.Error)


class Host:
    def price(self, part: parts.Part) -> int:
        return 1

    def delete(self) -> tuple[int, str]:
        return 1, ""

    def sold(self, article: str, left: int) -> None:
        pass


f.set_host(Host())
f.set_host(point)  # type: ignore[arg-type]
