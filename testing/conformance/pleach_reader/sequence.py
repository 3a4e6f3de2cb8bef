"""Orders the positions of a list or text (data.md, "Order of lists and texts" and "Moves")."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cache

from .cbor import Value, is_integer
from .history import History, Op
from .ops import Kind, Path, Type
from .payload import POSITION_MAX
from .version import Version

DELETES = (Kind.DELETE, Kind.DELETE_BACKWARD)
LIST_INSERTIONS = (Kind.INSERT, Kind.INSERT_UNIQUE)
LIST_EDITS = (*LIST_INSERTIONS, *DELETES, Kind.SET_AT, Kind.MOVE)
TEXT_EDITS = (Kind.INSERT_TEXT, *DELETES, Kind.MARK)


@dataclass(eq=False)
class Position:
    """A node of the FugueMax tree, which an insertion or a move has created."""

    op: Op
    insertion: Op
    value: Value
    right_origin: Position | None = None
    left: list[Position] = field(default_factory=list)
    right: list[Position] = field(default_factory=list)
    # The deletes at this position, and the moves away from this position.
    removals: list[Op] = field(default_factory=list)


@dataclass
class MarkRange:
    """The characters that the author of a mark gave, and the character that followed."""

    op: Op
    first: Position
    last: Position
    following: Position | None


class Sequence:
    """All positions that a container ever had. No part of this class depends on a later version."""

    def __init__(self, history: History, path: Path, string: Op | None, initial: str) -> None:
        self.path = path
        self.positions: list[Position] = []
        self.marks: list[MarkRange] = []
        # The insertion of the element that each set-at writes.
        self.targets: dict[Op, Op] = {}
        self._top_level: list[Position] = []
        if string:
            for character in initial:
                siblings = self.positions[-1].right if self.positions else self._top_level
                siblings.append(Position(string, string, character))
                self.positions.append(siblings[-1])
        kinds = LIST_EDITS if path[-1].type == Type.LIST else TEXT_EDITS
        for op in history.ops_on[path]:
            if op.kind in kinds and (string is None or op.dominates(string)):
                self._apply(op, self.counted(Version.seen_by(history, op)))

    def counted(self, version: Version) -> list[Position]:
        """Returns the positions that indexes count at the version."""
        return [
            position
            for position in self.positions
            if version.counts(position.op)
            and not any(map(version.counts, position.removals))
            and not version.is_element_cleared(position.op, self.path)
        ]

    def _apply(self, op: Op, counted: list[Position]) -> None:
        if op.kind in (Kind.INSERT_TEXT, *LIST_INSERTIONS):
            self._insert(Position(op, op, op.value), counted[: op.position])
            return
        if not 0 <= op.position < len(counted):
            return
        target = counted[op.position]
        if op.kind in DELETES:
            target.removals.append(op)
        elif op.kind == Kind.SET_AT:
            self.targets[op] = target.insertion
        elif op.kind == Kind.MARK:
            end = min(op.position + op.length, len(counted))
            following = counted[end] if end < len(counted) else None
            self.marks.append(MarkRange(op, target, counted[end - 1], following))
        elif is_integer(op.value) and 0 <= op.value <= POSITION_MAX:
            target.removals.append(op)
            counted.remove(target)
            self._insert(Position(op, target.insertion, target.value), counted[: op.value])

    def _insert(self, new: Position, preceding: list[Position]) -> None:
        left_origin = preceding[-1] if preceding else None
        start = self.positions.index(left_origin) + 1 if left_origin else 0
        new.right_origin = next((p for p in self.positions[start:] if new.op.dominates(p.op)), None)
        siblings = left_origin.right if left_origin else self._top_level
        if new.right_origin and any(new.op.dominates(sibling.op) for sibling in siblings):
            new.right_origin.left.append(new)
            new.right_origin.left.sort(key=lambda position: position.op.number_key)
        else:
            siblings.append(new)
            siblings.sort(key=lambda p: (-self.index(p.right_origin), p.op.number_key))
        self.positions = self._traverse()

    def index(self, position: Position | None) -> int:
        """Returns the index among all positions. None is the end."""
        return self.positions.index(position) if position else len(self.positions)

    def _traverse(self) -> list[Position]:
        result = []
        stack = [(position, False) for position in reversed(self._top_level)]
        while stack:
            position, is_expanded = stack.pop()
            if is_expanded:
                result.append(position)
            else:
                stack += [(child, False) for child in reversed(position.right)]
                stack.append((position, True))
                stack += [(child, False) for child in reversed(position.left)]
        return result


@cache
def sequence_of(
    history: History, path: Path, string: Op | None = None, initial: str = ""
) -> Sequence:
    """Returns the sequence of a list, of a text, or of the string that an op has written."""
    return Sequence(history, path, string, initial)
