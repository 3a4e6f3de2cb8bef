"""Decides which deletes of a document take effect (data.md, "Document deletion")."""

from functools import cache

from .history import Commit

Commits = frozenset[Commit]


def overridden_deletes(commits: Commits) -> Commits:
    """Returns the deletes without effect, for the blocks of a version that are not skipped."""
    deletes = [commit for commit in commits if commit.is_delete]
    writes = [head for head in _heads(commits) if head.is_write] if deletes else []
    return frozenset(d for d in deletes if not all(_takes_effect(d, write) for write in writes))


@cache
def overridden_for(commit: Commit) -> Commits:
    """Returns the deletes that were overridden for the author of the block."""
    return overridden_deletes(commit.past - commit.skipped_by_author)


def hidden_blocks(commits: Commits) -> Commits:
    """Returns the blocks that are treated as skipped (data.md, "Incarnations")."""
    with_ops = frozenset(commit for commit in commits if commit.ops)
    deletes = {commit for commit in with_ops if commit.is_delete}
    if not deletes or not any(commit.has_current_rules for commit in with_ops):
        return frozenset()
    overridden = overridden_deletes(commits)
    deleted = frozenset[Commit]().union(*(delete.past for delete in deletes))
    effective = {delete for delete in deletes - overridden if delete.has_current_rules}
    live: set[Commit] = set()
    needed = False
    for incarnation in _incarnations(with_ops):
        if any(c.is_write and not c.is_passive and c not in deleted for c in incarnation):
            live |= incarnation
            needed |= bool(incarnation & effective)
        else:
            own_deletes = incarnation & deletes
            passive = (commit for commit in incarnation if commit.is_passive)
            needed |= bool(incarnation & overridden)
            needed |= any(all(p not in d.past for d in own_deletes) for p in passive)
    if not needed:
        return frozenset()
    writes = with_ops - live - deletes
    parents = {p for write in writes if not write.is_passive for p in _heads(write.past)}
    return writes | (parents - live) | effective


def _heads(commits: Commits) -> Commits:
    """Returns the blocks with ops that no other block with ops follows."""
    with_ops = frozenset(commit for commit in commits if commit.ops)
    return with_ops.difference(*(commit.past for commit in with_ops))


def _takes_effect(delete: Commit, write: Commit) -> bool:
    seen = {commit for commit in delete.past if commit.is_write}
    candidates = write.past - write.skipped_by_author - overridden_for(write)
    is_covered = any(other.is_delete and seen <= other.past for other in candidates)
    return is_covered or delete in write.skipped_by_author


def _incarnations(commits: Commits) -> set[Commits]:
    groups = {commit: frozenset([commit]) for commit in commits}
    for commit in commits:
        ignored = {skipped for skipped in commit.skipped_by_author if skipped.is_passive}
        related = {head for head in _heads(commit.past - ignored) if head.is_write}
        if not commit.has_current_rules:
            related |= overridden_for(commit)
        group = groups[commit].union(*(groups[other] for other in related))
        groups.update(dict.fromkeys(group, group))
    return set(groups.values())
