"""Query parameters and forms for FastAPI. It is imported only if FastAPI is in use."""

import importlib
from typing import Annotated, Any

from ._errors import Issue, ValidationError
from ._pydantic import context_of
from ._runtime import Record

# Imported by name, so that type checkers do not need them.
_fastapi: Any = importlib.import_module("fastapi")
_pydantic: Any = importlib.import_module("pydantic")


def _entry(issue: Issue, place: str) -> dict[str, Any]:
    entry = {"type": issue.code, "loc": (place, *issue.path), "msg": issue.message, "input": None}
    return entry | {"ctx": context} if (context := context_of(issue)) else entry


def _inlined(node: Any, definitions: dict[str, Any], outer: tuple[str, ...] = ()) -> Any:
    """Replaces the references in a JSON Schema. One that closes a cycle allows any value."""
    if isinstance(node, list):
        return [_inlined(item, definitions, outer) for item in node]
    if not isinstance(node, dict):
        return node
    copy = {key: _inlined(value, definitions, outer) for key, value in node.items() if key != "$ref"}
    name = str(node.get("$ref")).removeprefix("#/$defs/")
    if name not in definitions or name in outer:
        return copy
    return _inlined(definitions[name], definitions, (*outer, name)) | copy


def _documentation(cls: type[Record]) -> Any:
    """Returns a model that accepts anything, from which FastAPI takes the parameters for OpenAPI."""
    document = cls.json_schema()
    schema = _inlined({"$ref": document["$ref"]}, document["$defs"])
    fields = {
        f"field{i}": (Any, _pydantic.Field(field.get("default"), alias=key, json_schema_extra=field))
        for i, (key, field) in enumerate(schema.get("properties", {}).items())
    }
    # Required fields would make FastAPI report their absence itself, and echo the whole form.
    config = {"json_schema_extra": {"required": schema.get("required", [])}}
    return _pydantic.create_model(cls.__name__ + "Strings", __config__=config, **fields)


def dependency(cls: type[Record], is_form: bool) -> Any:
    async def read(request: Any, dol_strings: Any) -> Record:
        try:
            return cls.from_strings(await request.form() if is_form else request.query_params)
        except ValidationError as error:
            entries = [_entry(issue, "body" if is_form else "query") for issue in error.issues]
        raise _fastapi.exceptions.RequestValidationError(entries)

    source = _fastapi.Form() if is_form else _fastapi.Query()
    read.__annotations__ = {
        "request": _fastapi.Request,
        "dol_strings": Annotated[_documentation(cls), source],
    }
    return _fastapi.Depends(read)
