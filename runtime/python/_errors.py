"""The exceptions of a package that dolc has generated."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True, slots=True)
class Issue:
    """One reason why a value is invalid. It never contains the value of a `@personal` field."""

    code: str
    """The kind of issue, such as "syntax", "type", "missing_key" or "constraint"."""
    path: tuple[str | int, ...]
    """The keys and indexes that lead to the place in the JSON document."""
    message: str
    """For end users: the `#[message]` of the rule, or else a generated text."""
    gene: str | None = None
    """The type that has the rule."""
    rule: str | None = None
    """The name of the constraint or law."""
    condition: str | None = None
    """The part of the rule that failed, as written in DOL."""
    values: tuple[str, ...] = ()
    """The operands of the condition, such as "quantity = 0"."""
    line: int | None = None
    """The line in the JSON text, counted from 1, if there was a text."""
    column: int | None = None
    limit: Mapping[str, Any] | None = field(default=None, hash=False)
    """The limit that the value breaks, such as `{"minimum": 18}`."""
    reasons: tuple[str, ...] = ()
    """Why each variant of an untagged enumeration does not fit."""

    @property
    def pointer(self) -> str:
        """The path as a JSON Pointer (RFC 6901), which is empty for the whole document."""
        return "".join("/" + str(s).replace("~", "~0").replace("/", "~1") for s in self.path)

    def __str__(self) -> str:
        place = f"{self.pointer}: " if self.path else ""
        values = f" ({', '.join(self.values)})" if self.values else ""
        text = f"{place}{self.message}{values} [{self.rule or self.code}]"
        # Keys come from the document, and must not forge lines in a log.
        return "".join(c if c.isprintable() else ascii(c)[1:-1] for c in text)


class ValidationError(ValueError):
    """A value has the wrong shape, or breaks a rule."""

    subject: str
    """The qualified DOL name of the type that was checked, or of the function that was called."""
    issues: tuple[Issue, ...]
    """At least one issue, and at most 100."""
    truncated: bool
    """Whether the value has more issues than these."""

    def __init__(self, subject: str, issues: Sequence[Issue], truncated: bool = False) -> None:
        self.subject, self.issues, self.truncated = subject, tuple(issues), truncated
        ValueError.__init__(self, subject, self.issues, truncated)

    def __str__(self) -> str:
        count = f"{'more than ' if self.truncated else ''}{len(self.issues)}"
        head = f"{count} {'issue' if count == '1' else 'issues'} with {self.subject}"
        return "\n  ".join([head, *map(str, self.issues)])


class Trap(RuntimeError):
    """DOL code was stopped, for example by an overflow. A system keeps its previous state."""

    kind: str
    """For example "overflow", "requires", "constraint" or "law"."""
    at: str
    """The place in the DOL source, such as "shop.dol:12:5", or the empty string."""
    message: str
    """The text that the program has given, the name of a law, or the empty string."""
    values: tuple[Any, ...]
    """The operands, as `json.loads` returns them."""
    violations: tuple[dict[str, Any], ...]
    """For the kind "constraint": gene, constraint, path, conjunct and values of each."""

    def __init__(self, report: dict[str, Any]) -> None:
        super().__init__(report)
        self.kind = report.get("kind", "input")
        self.at = report.get("at", "")
        self.message = report.get("message", "")
        self.values = tuple(report.get("values", ()))
        self.violations = tuple(report.get("violations", ()))

    def __str__(self) -> str:
        parts = [f"{self.kind} at {self.at}" if self.at else self.kind, self.message]
        parts.append(", ".join(map(json.dumps, self.values)))
        parts += [f"{v['gene']} needs {v['conjunct']}" for v in self.violations]
        return ": ".join(filter(None, parts))


def invalid(subject: str, parameter: str | None, issues_json: bytes) -> ValidationError:
    """Converts the result of dol_issues_json."""
    report = json.loads(issues_json)
    start = (parameter,) if parameter else ()
    issues = [
        Issue(
            item["code"],
            (*start, *item["path"]),
            item["message"],
            item.get("gene"),
            item.get("rule"),
            item.get("condition"),
            tuple(item.get("values", ())),
            item.get("line"),
            item.get("column"),
            item.get("limit"),
            tuple(item.get("reasons", ())),
        )
        for item in report["issues"]
    ]
    return ValidationError(subject, issues, report["truncated"])


def mismatch(subject: str, path: Sequence[str | int], code: str, message: str) -> ValidationError:
    return ValidationError(subject, [Issue(code, tuple(path), message)])


def trap(error_json: bytes) -> Trap:
    """Converts the result of dol_error_json."""
    report = json.loads(error_json)
    return Trap(report.get("trap", report))
