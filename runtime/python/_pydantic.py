"""Lets pydantic 2, and thus FastAPI, use the generated classes.

Only pydantic's hooks import this module, so the package does not depend on pydantic.
"""

from __future__ import annotations

import importlib
import json
from collections.abc import Callable, Mapping
from dataclasses import is_dataclass
from enum import Enum
from functools import cache, partial
from typing import Any

from . import _runtime
from ._errors import Issue, ValidationError
from ._runtime import Record, System, Value

# Imported by name, so that type checkers do not need pydantic either.
_core: Any = importlib.import_module("pydantic_core")
_DEFS = "#/$defs/"
_HAS_ALIAS_DEFAULT = tuple(map(int, _core.__version__.split(".")[:2])) >= (2, 33)
# pydantic cannot serialize 255 levels. The rest is left for what a response wraps around a value.
_MAX_DEPTH = 200


def context_of(issue: Issue) -> dict[str, Any] | None:
    context = {"rule": issue.rule} if issue.rule else {}
    reasons = {"reasons": list(issue.reasons)} if issue.reasons else {}
    return {**context, **(issue.limit or {}), **reasons} or None


def _line_error(issue: Issue) -> dict[str, Any]:
    # FastAPI copies `input` into its response, so it must not be the value, which may be personal.
    return {
        "type": _core.PydanticCustomError(issue.code, issue.message, context_of(issue)),
        "loc": issue.path,
        "input": None,
    }


@cache
def _schema_of(index: int) -> dict[str, Any]:
    return _runtime._classes[index].json_schema()


def _selected(data: Any, schema: Any, definitions: dict[str, Any], is_instance: bool) -> Any:
    """Returns `data` without those fields of the instances in it that `schema` does not declare."""
    if isinstance(data, Record):
        data, is_instance = data.to_dict(), True
    if not isinstance(data, (dict, list, tuple)) or not isinstance(schema, dict):
        return data
    others = [s for s in schema.get("anyOf", ()) if s != {"type": "null"}]
    if "$ref" in schema or len(others) == 1:
        inner = definitions[schema["$ref"].removeprefix(_DEFS)] if "$ref" in schema else others[0]
        return _selected(data, inner, definitions, is_instance)
    if not isinstance(data, dict):
        return [_selected(item, schema.get("items"), definitions, is_instance) for item in data]
    declared, other = schema.get("properties", {}), schema.get("additionalProperties")
    drops = is_instance and other is False and "patternProperties" not in schema
    return {
        key: _selected(item, declared.get(key, other), definitions, is_instance)
        for key, item in data.items()
        if key in declared or not drops
    }


def _validate(cls: type[Value], lax: bool, data: object) -> Value:
    if isinstance(data, cls):
        return data
    try:
        try:
            # Parameters in a path, a query or a header are strings, which the lax mode converts.
            return cls._dol_read(data, lax and isinstance(data, str), _MAX_DEPTH)
        except ValidationError as error:
            if all(issue.code != "unknown_key" for issue in error.issues):
                raise
        # As in pydantic, `response_model` selects its fields from instances of other classes.
        schema = _schema_of(cls._dol_index)
        return cls._dol_read(_selected(data, schema, schema.get("$defs", {}), False), False)
    except ValidationError as error:
        lines = [_line_error(issue) for issue in error.issues]
    raise _core.ValidationError.from_exception_data(cls.__name__, lines)


def _validator(cls: type[Value], lax: bool) -> Any:
    # For a union, the function's name becomes a part of `loc`.
    function: Any = partial(_validate, cls, lax)
    function.__name__ = cls.__name__
    return _core.core_schema.no_info_plain_validator_function(function)


def _is_null(value: object) -> bool:
    return value is None or isinstance(value, _runtime.Some) and value.value is None


def _wants_names(info: Any) -> bool:
    """Whether the caller has passed `by_alias=False`. Before pydantic 2.11, that was the default."""
    return info.by_alias is False and _HAS_ALIAS_DEFAULT


def _is_affected(value: Any, info: Any) -> bool:
    """Whether by_alias or one of the options exclude_… concerns a field within `value`."""
    omits_defaults = info.exclude_unset or info.exclude_defaults
    if not info.exclude_none and not omits_defaults and not _wants_names(info):
        return False
    if isinstance(value, (Mapping, tuple, frozenset)):
        parts = list(value.items() if isinstance(value, Mapping) else value)
    elif is_dataclass(type(value)):
        parts = [getattr(value, name) for name in value.__slots__]
    else:
        return isinstance(value, System)
    if isinstance(value, Record) and info.exclude_none and any(map(_is_null, parts)):
        return True
    if isinstance(value, Record) and omits_defaults and value.__new__.__kwdefaults__:
        return True
    if isinstance(value, Record) and _wants_names(info) and value._dol_keys not in (None, value.__slots__):
        return True
    return any(_is_affected(part, info) for part in parts)


def _field_keys(value: Record, info: Any) -> dict[str, str]:
    """Maps the names of the attributes, which pydantic's filters use, to the keys in JSON."""
    keys = dict(zip(value.__slots__, value._dol_keys or ()))
    if (info.exclude_unset or info.exclude_defaults) and value.__new__.__kwdefaults__:
        raise TypeError(f"cannot apply exclude_unset or exclude_defaults to {value._dol_name}")
    for name, key in keys.items():
        if key not in keys and key in (info.exclude or ()):
            raise TypeError(f"cannot exclude the JSON key {key!r}; name the attribute {name!r}")
    return {n: k for n, k in keys.items() if not (info.exclude_none and _is_null(getattr(value, n)))}


def _map_key(key: Any) -> str:
    if isinstance(key, Enum):
        return str(key.value)
    if isinstance(key, int):
        return int.__repr__(key)
    return key if isinstance(key, str) else str(_runtime._plain(key))


def _filtered(pair: tuple[Any, Any], info: Any) -> Any:
    """Takes a value and its JSON data, and returns the part of the data that `info` selects.

    pydantic filters one level at a time and calls back for each item, so its own rules apply to
    `__all__`, negative indexes and the like.
    """
    value, data = pair
    is_filtered = info.include is not None or info.exclude or _is_affected(value, info)
    if not is_filtered or not isinstance(data, (dict, list)):
        return data
    options = {name: getattr(info, name) for name in _OPTIONS}
    if isinstance(value, tuple):
        return _LIST.to_python(list(zip(value, data)), **options)
    if isinstance(value, Mapping) and isinstance(data, dict):
        keys = {key: _map_key(key) for key in value}
        pairs = {name: (value[name], data[key]) for name, key in keys.items()}
    elif isinstance(value, Record) and value._dol_keys is not None and isinstance(data, dict):
        keys = _field_keys(value, info)
        pairs = {n: (getattr(value, n), data[key]) for n, key in keys.items() if key in data}
        keys = {name: name for name in keys} if _wants_names(info) else keys
    else:
        raise TypeError(f"cannot include or exclude parts of a {type(value).__qualname__}")
    return {keys[name]: item for name, item in _DICT.to_python(pairs, **options).items()}


_OPTIONS = ("include", "exclude", "exclude_none", "exclude_unset", "exclude_defaults", "by_alias")
_serializer = partial(_core.core_schema.plain_serializer_function_ser_schema, info_arg=True)
_PAIR = _core.core_schema.any_schema(serialization=_serializer(_filtered))
_LIST = _core.SchemaSerializer(_core.core_schema.list_schema(_PAIR))
_DICT = _core.SchemaSerializer(_core.core_schema.dict_schema(values_schema=_PAIR))


def _serialization(cls: type[Value]) -> Any:
    def write(value: Any, info: Any) -> Any:
        # Writing another class could show the fields that this one omits. In a union, the error
        # makes pydantic try the next member.
        if isinstance(value, Record) and not isinstance(value, cls):
            raise TypeError(f"expected {cls.__qualname__}, not {type(value).__qualname__}")
        return _filtered((value, json.loads(_runtime.binding.encode(cls._dol_index, value))), info)

    return _serializer(write)


@cache
def serializer(cls: type[Value]) -> Any:
    return _core.SchemaSerializer(_core.core_schema.any_schema(serialization=_serialization(cls)))


def core_schema(cls: type[Value]) -> Any:
    # With a reference, pydantic does not repeat the JSON Schema at each use. The class of a case
    # gets none: it shares the schema of its enumeration, but must not share the validator.
    name = cls.json_schema()["$ref"].removeprefix(_DEFS) if "_dol_index" in vars(cls) else None
    return _core.core_schema.lax_or_strict_schema(
        lax_schema=_validator(cls, True),
        strict_schema=_validator(cls, False),
        ref=name and _reference(name),
        serialization=_serialization(cls),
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
