"""Builds the causal graph of blocks and ops (data.md, "Op ids and order" and "Times")."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property

from . import payload
from .block import CID_PREFIX, Block
from .cbor import Link, Value, is_integer
from .ops import HAS_TEXT, Kind, OpId, Path, Run, Step, is_run, op_count

type OrderKey = tuple[int, int, bytes, bytes, int]


@dataclass(eq=False)
class Op:
    commit: Commit
    number: int
    kind: int
    path: Path
    position: int
    length: int
    references: tuple[OpId, ...]
    value: Value

    @property
    def id(self) -> OpId:
        return OpId(self.commit.block.digest, self.number)

    @cached_property
    def number_key(self) -> tuple[int, bytes, bytes]:
        block = self.commit.block
        return block.lamport + self.number, block.author, block.digest

    @cached_property
    def order_key(self) -> OrderKey:
        """Returns the key that the specification calls K."""
        block = self.commit.block
        if self.commit.time == 0:
            return (0, *self.number_key, 0)
        return self.commit.time, block.lamport, block.author, block.digest, self.number

    def dominates(self, other: Op) -> bool:
        if other.commit is self.commit:
            return other.number < self.number
        return other.commit in self.commit.past

    def is_concurrent_with(self, other: Op) -> bool:
        return not (self is other or self.dominates(other) or other.dominates(self))

    def directly_after(self, kind: Kind) -> Op | None:
        """Returns the previous op of the block, if that op has the kind and the same container."""
        previous = self.commit.ops[self.number - 1]
        matches = self.number > 0 and previous.kind == kind and previous.path == self.path
        return previous if matches else None

    def empties(self, path: Path) -> bool:
        """Tests whether this op is a clear or a remove whose scope includes the container."""
        depth = len(self.path)
        if path[:depth] != self.path:
            return False
        if self.kind == Kind.REMOVE:
            return (
                len(path) > depth and isinstance(self.value, str) and path[depth].key == self.value
            )
        return self.kind == Kind.CLEAR


class Commit:
    """A block with its decoded ops and its causal past."""

    def __init__(self, block: Block, known: dict[bytes, Commit]) -> None:
        self.block = block
        self.back = known[block.back] if block.back else None
        self.parents = [known[link] for link in block.links]
        self.past: frozenset[Commit] = frozenset(self.parents).union(
            *(p.past for p in self.parents)
        )
        self.ops: list[Op] = []
        for run in payload.decode(block.payload, block.op_count):
            self._add_ops(run)
        on_root = [op for op in self.ops if not op.path]
        self.has_current_rules: bool = any(op.kind == Kind.RULES for op in on_root) or any(
            parent.has_current_rules for parent in self.parents
        )
        stated = next((op.value for op in on_root if op.kind == Kind.TIME), None)
        self.time: int = max(
            stated if is_integer(stated) and 0 <= stated < 2**32 else 0,
            1 if self.has_current_rules else 0,
            *(parent.time for parent in self.parents),
        )
        self.is_delete = (
            bool(self.ops) and self.ops[-1].kind == Kind.CLEAR and not self.ops[-1].path
        )
        self.is_write = bool(self.ops) and not self.is_delete
        self.is_passive = self.has_current_rules and any(op.kind == Kind.KEEP for op in on_root)
        self.toggles: frozenset[Commit] = self._toggles()

    @cached_property
    def skipped_by_author(self) -> frozenset[Commit]:
        """Returns the blocks that the author had skipped (data.md, "Skipped blocks")."""
        skipped: set[Commit] = set()
        for commit in sorted(self.past, key=lambda commit: commit.block.seq):
            if (commit.back in skipped) != (commit in self.toggles):
                skipped.add(commit)
        return frozenset(skipped)

    def _toggles(self) -> frozenset[Commit]:
        first = self.ops[0] if self.ops else None
        if first and first.kind == Kind.SKIP and not first.path and isinstance(first.value, list):
            links = first.value
            return frozenset(c for c in self.past if Link(CID_PREFIX + c.block.digest) in links)
        return frozenset().union(*(parent.toggles for parent in self.parents))

    def _add_ops(self, run: Run) -> None:
        def resolve(op_id: OpId) -> OpId:
            return OpId(op_id.digest or self.block.digest, op_id.number)

        path = tuple(Step(resolve(k) if isinstance(k, OpId) else k, t) for k, t in run.path)
        references = tuple(map(resolve, run.references))
        direction = {Kind.DELETE.value: 0, Kind.DELETE_BACKWARD.value: -1}.get(run.kind, 1)
        length = 1 if is_run(run.kind) else run.length
        for i in range(op_count(run.kind, run.length)):
            value = run.text[i] if run.kind & HAS_TEXT else run.values[i] if run.values else None
            position = run.position + direction * i
            op = Op(self, len(self.ops), run.kind, path, position, length, references, value)
            self.ops.append(op)


class History:
    """All blocks of a document. Every list has each block and op after its causal past."""

    def __init__(self, blocks: list[Block]) -> None:
        known: dict[bytes, Commit] = {}
        for block in blocks:
            known[block.digest] = Commit(block, known)
        self.commits = list(known.values())
        self.ops = {op.id: op for commit in self.commits for op in commit.ops}
        self.ops_on: dict[Path, list[Op]] = defaultdict(list)
        self.children: dict[Path, set[Step]] = defaultdict(set)
        for op in self.ops.values():
            self.ops_on[op.path].append(op)
            for depth, step in enumerate(op.path):
                self.children[op.path[:depth]].add(step)

    def ops_within(self, path: Path) -> Iterator[Op]:
        """Yields the ops on the container and on its descendants."""
        yield from self.ops_on[path]
        for step in self.children[path]:
            yield from self.ops_within((*path, step))


def order_key(op: Op) -> OrderKey:
    return op.order_key


def latest(ops: Iterable[Op]) -> Op:
    """Returns the op with the greatest K."""
    return max(ops, key=order_key)


def undominated(ops: list[Op]) -> list[Op]:
    return [op for op in ops if not any(other.dominates(op) for other in ops)]
