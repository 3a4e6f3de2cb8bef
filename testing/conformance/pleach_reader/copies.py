"""Finds the copies that repeat the edits of another copy (data.md, "Copies")."""

from .history import Commit, History
from .ops import Kind

PREFIX = b"pleachsr"
SOURCE_BYTES = 8
UNPRIVILEGED_RANK = 2


def duplicates(history: History) -> frozenset[Commit]:
    """Returns the copies that are treated as skipped."""
    markers = {commit: marker for commit in history.commits if (marker := _marker(commit))}
    skipped: set[Commit] = set()
    copied: set[bytes] = set()
    for commit in sorted(markers, key=lambda one: (markers[one][0], one.ops[0].order_key)):
        rank, listed = markers[commit][0], markers[commit][1:]
        sources = {listed[i : i + SOURCE_BYTES] for i in range(0, len(listed), SOURCE_BYTES)}
        if not sources:
            if len(commit.parents) == 1 and commit.parents[0] in skipped:
                skipped.add(commit)
        elif sources & copied:
            skipped.add(commit)
        elif rank < UNPRIVILEGED_RANK:
            copied |= sources
    return frozenset(skipped)


def _marker(commit: Commit) -> bytes:
    """Returns the rank and the sources, or no bytes if the block is no copy."""
    for op in commit.ops:
        key = op.value if op.kind == Kind.REMOVE and not op.path else None
        if isinstance(key, bytes) and key.startswith(PREFIX) and len(key) % SOURCE_BYTES == 1:
            return key.removeprefix(PREFIX)
    return b""
