"""Lets pydantic 2, and thus FastAPI, use the generated classes.

Only pydantic's hooks import this module, so the package does not depend on pydantic.
"""

from __future__ import annotations

import importlib
import re
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Any

from ._errors import Issue, ValidationError

if TYPE_CHECKING:
    from ._runtime import Value

# Imported by name, so that type checkers do not need pydantic either.
_core: Any = importlib.import_module("pydantic_core")
_DEFS = "#/$defs/"
_NUMBER = re.compile(r"-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?")  # RFC 8259, section 6


def _line_error(issue: Issue) -> dict[str, Any]:
    context = {"rule": issue.rule, "values": list(issue.values)} if issue.rule else None
    # FastAPI copies `input` into its response, so it must not be the value, which may be personal.
    return {
        "type": _core.PydanticCustomError(issue.code, issue.message, context),
        "loc": issue.path,
        "input": None,
    }


def _validate(cls: type[Value], lax: bool, data: object) -> Value:
    if isinstance(data, cls):
        return data
    # Parameters in a path, a query or a header are strings, which pydantic's lax mode converts.
    wants_number = lax and issubclass(cls, (int, float))
    try:
        if wants_number and isinstance(data, str) and _NUMBER.fullmatch(data):
            return cls.from_json(data)
        return cls.from_dict(data)
    except ValidationError as error:
        lines = [_line_error(issue) for issue in error.issues]
    raise _core.ValidationError.from_exception_data(cls.__name__, lines)


def core_schema(cls: type[Value]) -> Any:
    serializer = _core.core_schema.plain_serializer_function_ser_schema(lambda v: v.to_dict())
    # With a reference, pydantic does not repeat the JSON Schema at each use. The class of a case
    # gets none: it shares the schema of its enumeration, but must not share the validator.
    name = cls.json_schema()["$ref"].removeprefix(_DEFS) if "_dol_index" in vars(cls) else None
    validator = _core.core_schema.no_info_plain_validator_function
    return _core.core_schema.lax_or_strict_schema(
        lax_schema=validator(partial(_validate, cls, True)),
        strict_schema=validator(partial(_validate, cls, False)),
        ref=name and _reference(name),
        serialization=serializer,
    )


def _reference(name: str) -> str:
    """Returns pydantic's key for a definition. It shows the last component unless that clashes."""
    return f"{__package__}.{name}"


def _has_ref(data: Any) -> bool:
    if isinstance(data, dict):
        return "$ref" in data or any(map(_has_ref, data.values()))
    return isinstance(data, list) and any(map(_has_ref, data))


def _linked(node: Any, handler: Callable[[Any], Any]) -> Any:
    """Copies a JSON Schema, with each reference replaced by the one that pydantic assigns."""
    if isinstance(node, list):
        return [_linked(item, handler) for item in node]
    if not isinstance(node, dict):
        return node
    copy = {}
    for key, value in node.items():
        if key == "properties":  # its keys are not keywords
            copy[key] = {name: _linked(schema, handler) for name, schema in value.items()}
        elif key != "default":
            copy[key] = _linked(value, handler)
        elif not _has_ref(value):  # pydantic would take the data for a reference, and fail
            copy[key] = value
    target = node.get("$ref")
    if isinstance(target, str) and target.startswith(_DEFS):
        reference = _reference(target.removeprefix(_DEFS))
        copy.update(handler(_core.core_schema.definition_reference_schema(reference)))
    return copy


def _definition(name: str, body: Any) -> Any:
    functions = [lambda _schema, handler: _linked(body, handler)]
    return _core.core_schema.any_schema(
        ref=_reference(name), metadata={"pydantic_js_functions": functions}
    )


def json_schema(cls: type[Value], handler: Callable[[Any], Any]) -> Any:
    """Hands each entry of `$defs` to pydantic, which then shares it among all of its users."""
    document = cls.json_schema()
    definitions = [_definition(name, body) for name, body in document.pop("$defs", {}).items()]
    handler(_core.core_schema.definitions_schema(_core.core_schema.any_schema(), definitions))
    return _linked(document, handler)
