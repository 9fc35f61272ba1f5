"""The base classes of a package that dolc has generated. No rule is checked in Python."""

from __future__ import annotations

import builtins as builtins
import decimal
import enum
import importlib.resources
import json
import re
import sys
import time
from collections.abc import Callable, Iterable, Mapping as Mapping, Sequence as Sequence, Set as Set
from dataclasses import dataclass as dataclass, replace
from datetime import date as date, datetime as datetime
from decimal import Decimal as Decimal
from typing import TYPE_CHECKING as TYPE_CHECKING, Any as Any, Self as Self, cast
from typing import ClassVar, Generic, NoReturn, TypeVar
from typing import Final as Final, Protocol as Protocol, TypeAlias as TypeAlias, final as final
from uuid import UUID as UUID

from . import _errors, _native

_T = TypeVar("_T", covariant=True)
_K = TypeVar("_K")
_V = TypeVar("_V")
_Class = TypeVar("_Class", bound="type[Value]")

binding: _native.Binding  # set by `bind`
_classes: dict[int, type[Value]] = {}
_host_names: Sequence[str] = ()
_clock: tuple[int, Callable[..., object]] | None = None  # the index of `now`, and Timestamp
_host: object = None
_losses = 0  # how many texts `_to_native` has converted with a loss


class _Default:
    def __repr__(self) -> str:
        return "..."


DEFAULT: Any = _Default()
"""As an argument: the field's default value, or in `replace` its present value."""


@final
@dataclass(frozen=True, slots=True)
class Some(Generic[_T]):
    """A present value of an Option whose values can be None themselves."""

    value: _T


@final
@dataclass(frozen=True, slots=True)
class Ok(Generic[_T]):
    """A Result that has succeeded."""

    value: _T


@final
@dataclass(frozen=True, slots=True)
class Err(Generic[_T]):
    """A Result that has failed."""

    error: _T


class FrozenDict(dict[_K, _V]):
    """A DOL map: an immutable, hashable dict that iterates in key order."""

    __slots__ = ()

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(frozenset(self.items()))

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (dict(self),)

    def _refuse(self, *_args: object, **_keywords: object) -> NoReturn:
        raise TypeError("a DOL map is immutable; copy it with dict()")

    __setitem__ = __delitem__ = __ior__ = _refuse
    clear = pop = popitem = setdefault = update = _refuse


_EXACT = decimal.Context(prec=19, traps=[decimal.Inexact, decimal.InvalidOperation])


def _micros_of(value: Decimal | str | int) -> int | tuple[str]:
    try:
        micros = int(Decimal(value, _EXACT).scaleb(6, _EXACT).quantize(1, context=_EXACT))
    except (ArithmeticError, ValueError):
        micros = 2**63
    if -(2**63) <= micros < 2**63:
        return micros
    return ("must be a number with at most 6 decimal places and a magnitude below 9.2e12",)


def _decimal_of(micros: int) -> Decimal:
    whole, fraction = divmod(abs(micros), 10**6)
    return Decimal(f"{'-' * (micros < 0)}{whole}.{fraction:06}".rstrip("0"))


def _kept(kind: type, text: str) -> str:
    """Returns `text` without what the class `kind` cannot hold.

    A UUID has no case. A datetime has microseconds, and a leap second becomes the moment before it.
    """
    if kind is UUID:
        return text.lower()
    if kind is not datetime or len(text) < 27 and text[17:19] != "60":
        return text
    return re.sub(r"(?<=\.\d{6})\d+", "", re.sub(r"(?<=[Tt].{6})60(\.\d+)?", "59.999999", text))


def _datetime_of(text: str) -> datetime:
    return datetime.fromisoformat(text.upper())


# For the types that Python has a class for: that class, and the conversions to and from the one
# field of the type. dolc names the classes in its annotations.
_NATIVE: dict[str, tuple[type, Callable[[Any], Any], Callable[[Any], Any]]] = {
    "decimal.Decimal": (Decimal, _micros_of, _decimal_of),
    "formats.Date": (date, lambda value: value.isoformat(), date.fromisoformat),
    "formats.DateTime": (datetime, lambda value: value.isoformat(), _datetime_of),
    "formats.Uuid": (UUID, str, UUID),
}


def _from_native(cls: type[Value], value: object) -> object:
    """Returns the field of `cls` for `value`, or else a tuple with a message."""
    kind, convert, _ = _NATIVE[cls._dol_name]
    if isinstance(value, kind) or kind is Decimal and type(value) in (str, int):
        return convert(value)
    if isinstance(value, str):
        return _kept(kind, value)
    return (f"expected {kind.__name__}, not {type(value).__name__}",)


def _to_native(cls: type[Value], field: object) -> object:
    global _losses
    kind, _, convert = _NATIVE[cls._dol_name]
    if isinstance(field, str) and field != (field := _kept(kind, field)):
        _losses += 1
    try:
        return convert(field)
    except ValueError:
        raise _errors.mismatch(cls._dol_name, (), "range", "the year must be 1 or later") from None


def _plain(value: object) -> object:
    """Converts what json.dumps does not know."""
    if isinstance(value, Value):
        return value.to_dict()
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, (Decimal, UUID)):
        return str(value)
    raise TypeError(f"a value of type {type(value).__name__} has no JSON form")


_dumps = json.JSONEncoder(separators=(",", ":"), default=_plain).encode


def _grouped(pairs: Iterable[tuple[str, object]]) -> dict[str, object]:
    """A key that is repeated gives a list."""
    groups: dict[str, list[object]] = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return {key: values if len(values) > 1 else values[0] for key, values in groups.items()}


def _depth(data: object) -> int:
    """Returns the number of levels of dicts and lists."""
    depth, level = 0, [data]
    while parts := [x.values() if isinstance(x, dict) else x for x in level
                    if isinstance(x, (dict, list))]:
        depth, level = depth + 1, [item for part in parts for item in part]
    return depth


class _Serializer:
    """pydantic asks an object for this when it has no annotation, as in a `dict` result."""

    def __get__(self, instance: Value | None, cls: type[Value]) -> Any:
        if instance is None or "pydantic_core" not in sys.modules:
            raise AttributeError("__pydantic_serializer__")
        from . import _pydantic

        return _pydantic.serializer(cast(Any, cls))


class Value:
    """What all classes of the package have in common."""

    __slots__ = ()
    __pydantic_serializer__ = _Serializer()
    _dol_index: ClassVar[int]
    _dol_name: ClassVar[str]

    def __init_subclass__(cls) -> None:
        if not cls.__module__.startswith(f"{__package__}.") and cls.__module__ != __package__:
            raise TypeError("a class that dolc has generated cannot be subclassed")
        super().__init_subclass__()

    @classmethod
    def from_json(cls, text: str | bytes | bytearray | memoryview, /) -> Self:
        """Parses JSON and checks every rule. Raises ValidationError with all issues."""
        return cls._dol_decode(text, False)

    @classmethod
    def _dol_decode(cls, text: str | bytes | bytearray | memoryview, has_strings: bool) -> Self:
        losses = _losses
        value: Self = binding.decode(cls._dol_index, text, has_strings)
        if _losses != losses:  # the rules must hold for what is left, and encoding checks them
            binding.encode(cls._dol_index, value)
        return value

    def to_json(self) -> str:
        """Returns compact JSON, which `from_json` reads back."""
        return binding.encode(self._dol_index, self)

    @classmethod
    def from_dict(cls, data: object, /) -> Self:
        """Like `from_json`, for what `json.loads` returns. The keys are those of the JSON."""
        return cls._dol_read(data, False)

    @classmethod
    def from_strings(cls, strings: Mapping[str, Any] | Iterable[tuple[str, str]], /) -> Self:
        """Reads a query, a form or the environment, in which numbers and booleans are strings."""
        if hasattr(strings, "multi_items"):  # Starlette
            strings = strings.multi_items()
        elif hasattr(strings, "getlist"):  # Django, Flask
            lists: Any = strings
            strings = [(key, value) for key in lists for value in lists.getlist(key)]
        data = strings if isinstance(strings, Mapping) else _grouped(strings)
        if keys := getattr(cls, "_dol_keys", None):
            # The other members are skipped or refused. In the environment, they need not be UTF-8.
            data = {
                key.encode(errors="replace").decode(): value if key in keys else ""
                for key, value in data.items()
            }
        return cls._dol_read(data, True)

    @classmethod
    def _dol_read(cls, data: object, has_strings: bool, max_depth: int = 0) -> Self:
        try:
            text = _dumps(data)
            if 0 < max_depth < text.count("{") + text.count("[") and _depth(data) > max_depth:
                raise RecursionError
            return cls._dol_decode(text, has_strings)
        except _errors.ValidationError as error:
            # The positions would refer to a text that the caller has never seen.
            issues = [replace(issue, line=None, column=None) for issue in error.issues]
            failure = type(error)(error.subject, issues, error.truncated)
        except RecursionError:
            failure = _errors.mismatch(cls._dol_name, (), "syntax", "nested too deeply")
        except (TypeError, ValueError) as error:
            failure = _errors.mismatch(cls._dol_name, (), "type", str(error))
        raise failure

    def to_dict(self) -> Any:
        """Returns `json.loads(self.to_json())`."""
        return json.loads(self.to_json())

    def __reduce__(self) -> tuple[Any, ...]:
        # By default, protocols 0 and 1 restore a subclass of str or int without checking it.
        return type(self).from_json, (self.to_json(),)

    @classmethod
    def json_schema(cls) -> dict[str, Any]:
        """Returns the JSON Schema (2020-12) of the type."""
        lines = importlib.resources.files(__package__).joinpath("schemas.jsonl").read_bytes()
        schema: dict[str, Any] = json.loads(lines.split(b"\n")[cls._dol_index])
        return schema

    @classmethod
    def __get_pydantic_core_schema__(cls, _source: object, _handler: object) -> Any:
        from . import _pydantic

        return _pydantic.core_schema(cls)

    @classmethod
    def __get_pydantic_json_schema__(cls, _schema: object, handler: Callable[[Any], Any]) -> Any:
        from . import _pydantic

        return _pydantic.json_schema(cls, handler)


class Record(Value):
    """A frozen object whose fields are its `__slots__`."""

    __slots__: tuple[str, ...] = ()
    _dol_case: ClassVar[int] = 0
    _dol_personal: ClassVar[tuple[str, ...]] = ()
    _dol_keys: ClassVar[tuple[str, ...] | None] = None  # of the fields in JSON, if each has one

    def __repr__(self) -> str:
        fields = (
            f"{name}={'<personal>' if name in self._dol_personal else repr(getattr(self, name))}"
            for name in self.__slots__
        )
        return f"{type(self).__qualname__}({', '.join(fields)})"

    def __reduce__(self) -> tuple[Any, ...]:
        return _rebuild, (type(self), {name: getattr(self, name) for name in self.__slots__})

    def given(self) -> dict[str, Any]:
        """Returns the fields that are not None, without `Some`, as in `user.replace(**patch.given())`."""
        fields = {name: getattr(self, name) for name in self.__slots__}
        return {n: v.value if isinstance(v, Some) else v for n, v in fields.items() if v is not None}

    @classmethod
    def from_query(cls) -> Any:
        """Returns a dependency of FastAPI that reads the query: `Annotated[T, T.from_query()]`."""
        from . import _fastapi

        return _fastapi.dependency(cls, is_form=False)

    @classmethod
    def from_form(cls) -> Any:
        """Like `from_query`, for the fields of an HTML form."""
        from . import _fastapi

        return _fastapi.dependency(cls, is_form=True)

    def __replace__(self, /, **changes: Any) -> Self:
        return type(self)(**{name: getattr(self, name) for name in self.__slots__} | changes)


def _rebuild(cls: type[Record], fields: dict[str, Any]) -> Record:
    """Unpickles a record through its constructor, so that the rules are checked."""
    return cls(**fields)


def changed(record: Record, *fields: object) -> Any:
    """Returns a copy of `record` with those of `fields` that are not DEFAULT."""
    pairs = zip(record.__slots__, fields)
    merged = [getattr(record, name) if new is DEFAULT else new for name, new in pairs]
    return binding.construct(record._dol_index, record._dol_case, *merged)


@dataclass(frozen=True, init=False, repr=False, eq=False)  # so that FastAPI expects a body
class Variant(Record):
    """An enumeration with payloads. Each case is a subclass, and an attribute of this class."""

    __slots__ = ()
    _dol_cases: ClassVar[tuple[type[Variant], ...]] = ()

    def __new__(cls) -> Self:
        cases = ", ".join(case.__qualname__ for case in cls._dol_cases)
        raise TypeError(f"construct one of the cases of {cls.__name__}: {cases}")

    @classmethod
    def variants(cls) -> tuple[type[Variant], ...]:
        """Returns the classes of the cases."""
        return cls._dol_cases

    @classmethod
    def _dol_decode(cls, text: str | bytes | bytearray | memoryview, has_strings: bool) -> Self:
        """The class of a case accepts only that case."""
        value: object = super()._dol_decode(text, has_strings)
        if isinstance(value, cls):
            return value
        message = f"expected {cls.__qualname__}, not {type(value).__qualname__}"
        raise _errors.mismatch(cls._dol_name, (), "no_variant", message)


class Enum(Value, enum.Enum):
    """An enumeration without payloads. The value of a member is its name or number in JSON."""

    def __repr__(self) -> str:
        return f"{type(self).__name__}.{self.name}"


class Json(Record):
    """The base of `Json`, whose only slot is `text`."""

    __slots__ = ()

    def __new__(cls, value: object) -> Self:
        """Takes anything that `json.dumps` accepts."""
        return cls.from_dict(value)

    @property
    def value(self) -> Any:
        """A new copy of the content, as `json.loads` returns it."""
        return self.to_dict()

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self).from_json, (self.to_json(),)


class System(Value):
    """A running system. Calls from several threads take turns."""

    __slots__ = ("_dol_handle", "__weakref__")

    def __new__(cls) -> Self:
        raise TypeError(f"create a {cls.__name__} with one of its static methods")

    def to_snapshot(self) -> bytes:
        """Returns the state in DOL's canonical binary encoding."""
        return binding.snapshot(self._dol_index, self)

    @classmethod
    def from_snapshot(cls, snapshot: bytes, /) -> Self:
        """Starts a system with the state from `to_snapshot`. Raises Trap if that is invalid."""
        system: Self = binding.restore(cls._dol_index, snapshot)
        return system

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self).from_snapshot, (self.to_snapshot(),)


def declare(index: int, name: str) -> Callable[[_Class], _Class]:
    """Registers the class of dol_py_table.types[index], whose DOL name is `name`."""

    def register(cls: Any) -> Any:
        cls._dol_index, cls._dol_name = index, name
        if name in _NATIVE:
            cls._dol_native = True
        if issubclass(cls, enum.Enum):
            cls._dol_cases = tuple(cls)
        _classes[index] = cls
        return cls

    return register


def declare_case(name: str) -> Callable[[_Class], _Class]:
    """Registers the next case of a Variant, as its attribute `name`."""

    def register(cls: Any) -> Any:
        parent = cls.__base__
        cls._dol_case = len(parent._dol_cases)
        cls.__qualname__ = f"{parent.__name__}.{name}"
        parent._dol_cases += (cls,)
        setattr(parent, name, cls)
        return cls

    return register


@dataclass
class _Constant:
    index: int


def constant(index: int) -> Any:
    """Returns a placeholder. `bind` replaces it, once the classes of all modules exist."""
    return _Constant(index)


def set_host(host: object) -> None:
    global _host
    _host = host


def _call_host(index: int, arguments: list[object]) -> object:
    name = _host_names[index]
    function = getattr(_host, name, None)
    if function is not None:
        return function(*arguments)
    if _clock and _clock[0] == index:
        return _clock[1](ms=time.time_ns() // 1_000_000)
    raise NotImplementedError(
        f"DOL code called the host function `{name}`; "
        f"pass an object that has this method to {__package__}.set_host"
    )


def bind(
    modules: Sequence[str],
    hosts: Sequence[str],
    clock: tuple[int, Callable[..., object]] | None = None,
) -> None:
    """Connects the classes to the extension module, and fills in the constants of `modules`."""
    global binding, _host_names, _clock
    _host_names, _clock = hosts, clock
    # In the order of `Helper` in binding.h.
    classes = (Some, Ok, Err, FrozenDict, System, Sequence, Set, Mapping)
    functions = (_errors.invalid, _errors.mismatch, _errors.trap, _call_host)
    attributes = ("_dol_handle", "value", "error")
    declared = tuple(_classes[index] for index in sorted(_classes))
    binding = _native.Binding(declared, (DEFAULT, *classes, *functions, _from_native, _to_native, *attributes))
    for module in modules:
        names = vars(sys.modules[module])
        for name, value in list(names.items()):
            if isinstance(value, _Constant):
                names[name] = binding.constant(value.index)
