"""Decides which ops are live at a version (data.md, "Op semantics" and "Cancellations")."""

from __future__ import annotations

from collections.abc import Callable
from itertools import dropwhile

from . import copies, deletion
from .history import Commit, History, Op
from .ops import Kind, Path, Type

KEEPABLE_TYPES = (Type.REGISTER, Type.NUMBER, Type.DECIMAL_INCREMENTS)


class Version:
    """The ops that count, which excludes skipped blocks, and the deletes that are overridden."""

    def __init__(
        self, history: History, counts: Callable[[Op], bool], overridden: frozenset[Commit]
    ) -> None:
        self.history = history
        self.counts = counts
        self.overridden = overridden
        self._clears: dict[Path, list[Op]] = {}

    @staticmethod
    def current(history: History) -> Version:
        commits = frozenset(history.commits)
        commits -= deletion.hidden_blocks(commits)
        counting = commits - copies.duplicates(history)
        return Version(
            history, lambda op: op.commit in counting, deletion.overridden_deletes(commits)
        )

    @staticmethod
    def seen_by(history: History, op: Op) -> Version:
        """Returns the version at which the index of the op is interpreted."""
        skipped = op.commit.skipped_by_author
        return Version(
            history,
            lambda other: op.dominates(other) and other.commit not in skipped,
            deletion.overridden_for(op.commit),
        )

    def restricted_to(self, includes: Callable[[Op], bool]) -> Version:
        return Version(self.history, lambda op: includes(op) and self.counts(op), self.overridden)

    def ops(self, path: Path, *kinds: Kind) -> list[Op]:
        return [op for op in self.history.ops_on[path] if op.kind in kinds and self.counts(op)]

    def uncleared(self, path: Path, *kinds: Kind) -> list[Op]:
        return [op for op in self.ops(path, *kinds) if not self.is_cleared(op, path)]

    def sequence_edits(self, path: Path, *kinds: Kind) -> list[Op]:
        return [op for op in self.ops(path, *kinds) if not self.is_element_cleared(op, path)]

    def is_cleared(self, op: Op, path: Path) -> bool:
        return any(clear.dominates(op) for clear in self.clears(path))

    def is_element_cleared(self, op: Op, path: Path) -> bool:
        """A clear spares the elements that a now overridden delete had removed for its author."""

        def spares(clear: Op) -> bool:
            seen = clear.commit.past - clear.commit.skipped_by_author
            deletes = (self.overridden & seen) - deletion.overridden_for(clear.commit)
            return any(delete.ops[-1].dominates(op) for delete in deletes)

        return any(clear.dominates(op) and not spares(clear) for clear in self.clears(path))

    def clears(self, path: Path) -> list[Op]:
        """Returns the clears and removes that take effect on the container."""
        if path not in self._clears:
            start = _first_clearing_depth(path)
            ops = (op for op in clears_of(self.history, path) if len(op.path) >= start)
            self._clears[path] = [op for op in ops if self.takes_effect(op, path)]
        return self._clears[path]

    def takes_effect(self, clear: Op, path: Path) -> bool:
        if clear.commit in self.overridden:
            return False
        return self.counts(clear) and not _is_kept(clear, path)

    def makes(self, path: Path) -> list[Op]:
        """Returns the live make ops of the container."""
        cancels = [op for op in self.ops(path, Kind.CANCEL) if op.commit.has_current_rules]
        makes = self.uncleared(path, Kind.MAKE)
        return [make for make in makes if not any(cancel.dominates(make) for cancel in cancels)]

    def adds(self, path: Path) -> list[Op]:
        """Returns the live adds that are in effect, without the cancellations."""
        adds = self.uncleared(path, Kind.ADD)
        cancelled = {}
        for add in adds:
            if add.commit.has_current_rules and (cancel := add.directly_after(Kind.CANCEL)):
                cancelled[add] = self.history.ops.get(cancel.references[0])
        return [add for add in adds if add not in cancelled and is_in_effect(add, cancelled)]


def is_in_effect(op: Op, cancelled: dict[Op, Op | None]) -> bool:
    """Tests that no cancellation of the op is in effect. The map has each cancellation's target."""
    own = (other for other, target in cancelled.items() if target is op and other.dominates(op))
    return not any(is_in_effect(cancellation, cancelled) for cancellation in own)


def clears_of(history: History, path: Path) -> list[Op]:
    """Returns all clears and removes that address the container, with or without effect."""
    ancestors = (path[:depth] for depth in range(len(path) + 1))
    return [op for ancestor in ancestors for op in history.ops_on[ancestor] if op.empties(path)]


def atomic_makes(commit: Commit, path: Path) -> list[Op]:
    """Returns the make ops with which the block follows an op that empties the container."""
    after_emptying = dropwhile(lambda op: not op.empties(path), commit.ops)
    return [op for op in after_emptying if op.kind == Kind.MAKE and op.path == path]


def _is_kept(clear: Op, path: Path) -> bool:
    """Tests whether the clear is the first to reach the container after a keep in its block."""
    if not path or path[-1].type not in KEEPABLE_TYPES or not clear.commit.has_current_rules:
        return False
    for op in reversed(clear.commit.ops[: clear.number]):
        if op.empties(path) or (op.kind == Kind.KEEP and op.path == path):
            return op.kind == Kind.KEEP
    return False


def _first_clearing_depth(path: Path) -> int:
    """The contents of an element, of a node and of a string ignore the clears above them."""
    for depth in range(len(path) - 1, 0, -1):
        if path[depth - 1].type in (Type.LIST, Type.TREE, Type.REGISTER):
            return depth + 1
    return 0
