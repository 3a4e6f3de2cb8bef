"""Merges registers, numbers, counters and sets (data.md, "Op semantics" and "Bounds")."""

from collections.abc import Callable, Container
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any

from . import cbor
from .cbor import Link, Value, is_integer
from .content import Content, Rank
from .history import Op, latest
from .numeric import canonical_number, exact_sum, is_number
from .ops import Kind, Path, Step, Type
from .sequence import TEXT_EDITS, sequence_of
from .texts import text_and_spans
from .version import Version


@dataclass
class Write:
    """A live value of a register or number. For an edited string, the op is the latest edit."""

    op: Op
    value: Value
    bound: int | None
    spans: list[Value] = field(default_factory=list)


def register_writes(version: Version, path: Path, element: Op | None) -> list[Write]:
    """Returns the live writes. The element is the insertion of the list element, if any."""
    history = version.history
    sets: dict[Op, Value] = {}
    if element:
        targets = sequence_of(history, element.path).targets
        sets = {op: op.value for op in targets if targets[op] is element} | {element: element.value}
    for op in history.ops_on[path]:
        match op.kind, op.value:
            case Kind.SET, value:
                sets[op] = value
            case Kind.SET_WITH_TIME, [time, value] if is_integer(time):
                sets[op] = value
    edited = {
        edit: string
        for string, value in sets.items()
        if isinstance(value, str) and version.counts(string)
        for edit in version.ops((*path, Step(string.id, Type.TEXT)), *TEXT_EDITS)
        if edit.dominates(string)
    }
    bounds = _bounds(version, path, sets)
    live = _live_writes(version, path, [*sets, *edited], bounds)
    writes = []
    for string in dict.fromkeys(edited.get(op, op) for op in live):
        last, value = latest(op for op in live if edited.get(op, op) is string), sets[string]
        if isinstance(value, str) and string in edited.values():
            sequence = sequence_of(history, (*path, Step(string.id, Type.TEXT)), string, value)
            text, spans = text_and_spans(version, sequence)
            writes.append(Write(last, text, bounds.get(last), spans))
        else:
            writes.append(Write(last, value, bounds.get(last)))
    return writes


def register_content(writes: list[Write], makes: list[Op]) -> Content | None:
    if not writes and not makes:
        return None
    results = evaluate(writes, lambda write: order_of(write.value))
    values = [write.value for write in results]
    state: list[Value] = [Type.REGISTER, values]
    if any(write.spans for write in results):
        state.append([write.spans for write in results])
    spans = results[0].spans if results else []
    return Content(latest([write.op for write in writes] + makes), state, values or [None], spans)


def number_writes(version: Version, path: Path) -> list[Write]:
    sets = [op for op in version.ops(path, Kind.SET) if is_number(op.value)]
    bounds = _bounds(version, path, sets)
    return [Write(op, op.value, bounds.get(op)) for op in _live_writes(version, path, sets, bounds)]


def number_adds(version: Version, path: Path) -> list[Op]:
    return [add for add in version.adds(path) if is_number(add.value)]


def read_number(version: Version, path: Path) -> Content | None:
    writes, adds = number_writes(version, path), number_adds(version, path)
    ops = [write.op for write in writes] + adds + version.makes(path)
    if not ops:
        return None

    def terms(write: Write) -> list[Value]:
        return [write.value, *(add.value for add in adds if not write.op.dominates(add))]

    results = [terms(write) for write in evaluate(writes, lambda write: _sum(terms(write)))]
    results = results or [[0, *(add.value for add in adds)]]
    state: list[Value] = [Type.NUMBER, [canonical_number(_sum(result)) for result in results]]
    rank = Rank.NORMAL if writes else Rank.ADDS_ONLY
    return Content(latest(ops), state, [displayed(result) for result in results], rank=rank)


def read_counter(version: Version, path: Path) -> Content | None:
    adds = [add for add in version.adds(path) if is_integer(add.value)]
    ops = adds + version.makes(path)
    if not ops:
        return None
    restored = [add for add in adds if add.directly_after(Kind.KEEP)]
    total = _sum(
        [a.value for a in adds if a not in restored or a.commit is latest(restored).commit]
    )
    saturated = max(-(2**63), min(2**63 - 1, int(total)))
    return Content(latest(ops), [Type.COUNTER, canonical_number(total)], [saturated])


def read_set(version: Version, path: Path) -> Content | None:
    removes = version.ops(path, Kind.REMOVE)
    adds = [
        add
        for add in version.uncleared(path, Kind.ADD)
        if not any(
            r.dominates(add) and cbor.encode(r.value) == cbor.encode(add.value) for r in removes
        )
    ]
    ops = adds + version.makes(path)
    members = [cbor.decode(data) for data in sorted({cbor.encode(add.value) for add in adds})]
    return Content(latest(ops), [Type.SET, members], [members]) if ops else None


def evaluate(writes: list[Write], key: Callable[[Write], Any]) -> list[Write]:
    """Applies the bounds, and returns the visible write followed by the conflicts."""
    results: list[Write] = []
    for write in sorted(writes, key=lambda write: write.op.order_key):
        if not results or write.bound is None:
            results.insert(0, write)
        else:
            choose = max if write.bound == Kind.AT_LEAST else min
            results[0] = choose(results[0], write, key=key)
    return results


def order_of(value: Value) -> tuple[Any, ...]:
    """Returns the sort key of a value for bounds."""
    match value:
        case None:
            return (0,)
        case bool():
            return 7, value
        case int() | float():
            return 1, value
        case str():
            return 2, value
        case dict():
            keys = sorted(value, key=cbor.key_order)
            return 3, [(cbor.key_order(key), order_of(value[key])) for key in keys]
        case list():
            return 4, [order_of(item) for item in value]
        case bytes():
            return 5, value
        case Link():
            return 6, value.cid


def _bounds(version: Version, path: Path, sets: Container[Op]) -> dict[Op, int]:
    """Returns the kind of each set that is a bound."""
    bounds = {}
    for modifier in version.ops(path, Kind.AT_LEAST, Kind.AT_MOST):
        following = modifier.commit.ops[modifier.number :]
        if bound := next((op for op in following if op in sets), None):
            bounds[bound] = modifier.kind
    return bounds


def _live_writes(version: Version, path: Path, ops: list[Op], bounds: dict[Op, int]) -> list[Op]:
    counting = list(filter(version.counts, ops))
    return [
        op
        for op in counting
        if not version.is_cleared(op, path)
        and not any(w.dominates(op) and bounds.get(w) in (None, bounds.get(op)) for w in counting)
    ]


def _sum(terms: list[Value]) -> Decimal:
    return exact_sum([Decimal(0), *(Decimal(term) for term in terms if is_number(term))])


def displayed(terms: list[Value]) -> Value:
    total = _sum(terms)
    if is_integer(exact := canonical_number(total)):
        return exact
    rounded = float(total)
    return int(rounded) if rounded.is_integer() and abs(rounded) < 2**63 else rounded
