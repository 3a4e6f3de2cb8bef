"""Merges texts and their marks (data.md, "Marks" and "Edited strings")."""

from collections import defaultdict
from dataclasses import dataclass
from itertools import groupby

from . import cbor
from .cbor import Value
from .content import Content, Rank, Slot
from .history import Op, latest, undominated
from .ops import Kind, Path, Type
from .sequence import TEXT_EDITS, MarkRange, Sequence, sequence_of
from .version import Version

LINE_MARKS = ("align", "blockquote", "code-block", "direction", "header", "indent", "list")
NAMES_MAX = 32


@dataclass
class Mark:
    """A mark whose ranges are indexes among all positions, including the tombstones."""

    op: Op
    value: Value
    is_like_link: bool
    given: range
    covered: range

    @property
    def is_removal(self) -> bool:
        return self.value is None and self.op.directly_after(Kind.KEEP) is not None


def read_text(version: Version, path: Path) -> Content | None:
    text, spans = text_and_spans(version, sequence_of(version.history, path))
    makes = version.makes(path)
    if not text and not makes:
        return None
    state: list[Value] = [Type.TEXT, text, spans] if spans else [Type.TEXT, text]
    edits = version.sequence_edits(path, *TEXT_EDITS) if text else []
    return Content(latest(makes + edits), state, [text], spans)


def as_replaced(version: Version, path: Path, others: Slot) -> Content | None:
    """Returns the content of a replaced text, or None if the text is not replaced."""
    edits = version.uncleared(path, *TEXT_EDITS)
    insertions = [op for op in version.history.ops_on[path] if op.kind == Kind.INSERT_TEXT]
    is_replaced = any(
        clear.commit.has_current_rules
        and any(map(clear.dominates, insertions))
        and all(map(clear.is_concurrent_with, edits))
        for clear in version.clears(path)
    ) and any(not any(edit.dominates(other.latest) for edit in edits) for other in others)
    if not edits or not is_replaced:
        return None
    written = version.restricted_to(lambda op: any(e is op or e.dominates(op) for e in edits))
    text, _ = text_and_spans(written, sequence_of(version.history, path))
    return Content(latest(edits), [Type.TEXT, text], [text], rank=Rank.REPLACED_TEXT)


def text_and_spans(version: Version, sequence: Sequence) -> tuple[str, list[Value]]:
    characters = sequence.counted(version)
    marks: dict[str, list[Mark]] = defaultdict(list)
    for marked in sequence.marks:
        if version.counts(marked.op):
            match marked.op.value:
                case [str(name), value]:
                    marks[name].append(_resolve(sequence, marked, name, value))
    attributes = [_attributes(sequence, marks, sequence.index(c)) for c in characters]
    groups = (list(equal) for _, equal in groupby(attributes, key=cbor.encode))
    spans: list[Value] = [[len(group), group[0]] for group in groups]
    return "".join(str(c.value) for c in characters), spans if any(attributes) else []


def _resolve(sequence: Sequence, marked: MarkRange, name: str, value: Value) -> Mark:
    is_like_link = name == "link" or ":" in name
    expands = not is_like_link and name not in LINE_MARKS
    expands |= value is None and marked.op.commit.has_current_rules
    given = range(sequence.index(marked.first), sequence.index(marked.last) + 1)
    covered = range(given.start, sequence.index(marked.following)) if expands else given
    return Mark(marked.op, value, is_like_link, given, covered)


def _attributes(sequence: Sequence, marks: dict[str, list[Mark]], index: int) -> Value:
    values = {name: _visible_value(sequence, marks[name], index) for name in marks}
    names = sorted((name for name in values if values[name] is not None), key=cbor.key_order)
    return {name: values[name] for name in names[:NAMES_MAX]}


def _visible_value(sequence: Sequence, marks: list[Mark], index: int) -> Value:
    covering = {mark.op: mark for mark in marks if index in mark.covered}
    removals: list[Mark] = []
    for op in sorted(undominated(list(covering)), key=lambda op: op.order_key, reverse=True):
        mark = covering[op]
        if mark.is_removal:
            removals.append(mark)
        elif all(_keeps(sequence, removal, mark, index) for removal in removals):
            return mark.value
    return None


def _keeps(sequence: Sequence, removal: Mark, mark: Mark, index: int) -> bool:
    """Tests whether the removal keeps the concurrent mark on the character at the index."""

    def is_new(i: int) -> bool:
        shared = i in removal.covered and i in mark.covered
        return shared and not removal.op.dominates(sequence.positions[i].op)

    if not is_new(index) or mark.op.directly_after(Kind.KEEP):
        return False
    first = last = index
    while is_new(first - 1):
        first -= 1
    while is_new(last + 1):
        last += 1
    ranges = (mark.covered, removal.given)
    if mark.is_like_link and all(first - 1 in r and last + 1 in r for r in ranges):
        return False
    return any(mark.op.dominates(p.op) for p in sequence.positions[first : last + 1])
