"""The base classes of a package that dolc has generated. No rule is checked in Python."""

from __future__ import annotations

import builtins as builtins
import enum
import importlib.resources
import json
import sys
import time
from collections.abc import Callable, Mapping as Mapping, Sequence as Sequence, Set as Set
from dataclasses import dataclass as dataclass, replace
from datetime import date as date, datetime as datetime
from typing import TYPE_CHECKING as TYPE_CHECKING, Self as Self
from typing import Any, ClassVar, Generic, NoReturn, TypeVar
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


# Python's own classes for the types of `formats`. dolc names them in its annotations.
_FORMATS: dict[str, tuple[type, Callable[[Any], str]]] = {
    "formats.Date": (date, lambda value: value.isoformat()),
    "formats.DateTime": (datetime, lambda value: value.isoformat()),
    "formats.Uuid": (UUID, str),
}


def _formatted(cls: type[Value], value: object) -> object:
    """Returns the text of `value` if that is Python's own form of `cls`, and otherwise `value`."""
    entry = _FORMATS.get(cls._dol_name)
    return entry[1](value) if entry and isinstance(value, entry[0]) else value


def _plain(value: object) -> object:
    """Converts what json.dumps does not know."""
    if isinstance(value, Value):
        return value.to_dict()
    if isinstance(value, Mapping):
        return dict(value)
    for kind, write in _FORMATS.values():
        if isinstance(value, kind):
            return write(value)
    raise TypeError(f"a value of type {type(value).__name__} has no JSON form")


_dumps = json.JSONEncoder(separators=(",", ":"), default=_plain).encode


class Value:
    """What all classes of the package have in common."""

    __slots__ = ()
    _dol_index: ClassVar[int]
    _dol_name: ClassVar[str]

    def __init_subclass__(cls) -> None:
        if not cls.__module__.startswith(f"{__package__}.") and cls.__module__ != __package__:
            raise TypeError("a class that dolc has generated cannot be subclassed")
        super().__init_subclass__()

    @classmethod
    def from_json(cls, text: str | bytes | bytearray | memoryview, /) -> Self:
        """Parses JSON and checks every rule. Raises ValidationError with all issues."""
        value: Self = binding.decode(cls._dol_index, text)
        return value

    def to_json(self) -> str:
        """Returns compact JSON, which `from_json` reads back."""
        return binding.encode(self._dol_index, self)

    @classmethod
    def from_dict(cls, data: object, /) -> Self:
        """Like `from_json`, for what `json.loads` returns. The keys are those of the JSON."""
        try:
            return cls.from_json(_dumps(data))
        except _errors.ValidationError as error:
            # The positions would refer to a text that the caller has never seen.
            issues = [replace(issue, line=None, column=None) for issue in error.issues]
            failure = _errors.ValidationError(error.subject, issues, error.truncated)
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
    def from_json(cls, text: str | bytes | bytearray | memoryview, /) -> Self:
        """Parses JSON and checks every rule. The class of a case accepts only that case."""
        value = binding.decode(cls._dol_index, text)
        if isinstance(value, cls):
            return value
        message = f"expected {cls.__qualname__}, not {type(value).__qualname__}"
        raise _errors.mismatch(cls._dol_name, (), "no_variant", message)


class Enum(Value, enum.Enum):
    """An enumeration without payloads. The value of a member is its name in JSON."""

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
    functions = (_errors.invalid, _errors.mismatch, _errors.trap, _call_host, _formatted)
    attributes = ("_dol_handle", "value", "error")
    declared = tuple(_classes[index] for index in sorted(_classes))
    binding = _native.Binding(declared, (DEFAULT, *classes, *functions, *attributes))
    for module in modules:
        names = vars(sys.modules[module])
        for name, value in list(names.items()):
            if isinstance(value, _Constant):
                names[name] = binding.constant(value.index)
