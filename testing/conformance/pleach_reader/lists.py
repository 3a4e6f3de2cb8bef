"""Merges lists (data.md, "Moves", "Undone insertions", "Atomic arrays" and "Unique values")."""

from collections import defaultdict

from . import cbor, deletion
from .cbor import Value
from .content import Content, Slot, SlotReader, latest_ops, slot_state, slot_value
from .history import Op, latest, order_key
from .ops import Kind, Path, Type
from .sequence import LIST_EDITS, LIST_INSERTIONS, Position, sequence_of
from .version import Version, atomic_makes, is_in_effect


def read_list(version: Version, path: Path, read_slot: SlotReader) -> Content | None:
    """Merges a list. This module identifies each element by the op that inserted the element."""
    elements, makes = _live_elements(version, path), version.makes(path)
    if not elements and not makes:
        return None
    slots = {element: read_slot(version, path, element) for element in elements}
    undone = _hidden_by_undos(version, path)
    elements = [element for element in elements if element not in undone]
    losers, conflicts = _losing_arrays(version, path, elements)
    elements = [element for element in elements if _array_of(element) not in losers]
    visible = [slots[e] for e in elements if not _is_duplicate(version, e, elements, slots)]
    arrays = [visible, *([slots[element] for element in conflict] for conflict in conflicts)]
    states: list[Value] = [
        [slot_state(slot) or [[Type.REGISTER, []]] for slot in array] for array in arrays
    ]
    state: list[Value] = [Type.LIST, states[0], states[1:]] if conflicts else [Type.LIST, states[0]]
    edits = version.sequence_edits(path, *LIST_EDITS) if slots else []
    ops = makes + edits + latest_ops(slots.values())
    return Content(latest(ops), state, [[slot_value(slot) for slot in array] for array in arrays])


def _live_elements(version: Version, path: Path) -> list[Op]:
    positions = sequence_of(version.history, path).positions
    by_element: dict[Op, list[Position]] = defaultdict(list)
    for position in positions:
        by_element[position.insertion].append(position)
    current = set()
    for element, own in by_element.items():
        deletes = (op for position in own for op in position.removals if op.kind != Kind.MOVE)
        is_deleted = any(map(version.counts, deletes)) or version.is_element_cleared(element, path)
        if version.counts(element) and not is_deleted:
            current.add(latest(position.op for position in own if version.counts(position.op)))
    return [position.insertion for position in positions if position.op in current]


def _hidden_by_undos(version: Version, path: Path) -> set[Op]:
    """Returns the originals and the copies that are not visible."""
    history = version.history
    originals: dict[Op, Op] = {}  # Has the original insertion of each valid undo and redo.
    targets: dict[Op, Op | None] = {}
    copies: dict[Op, list[Op]] = defaultdict(list)
    for op in history.ops_on[path]:
        if op.kind in LIST_INSERTIONS and (redo := op.directly_after(Kind.REDO)) in originals:
            copies[originals[redo]].append(op)
        target = history.ops.get(op.references[0]) if op.kind in (Kind.UNDO, Kind.REDO) else None
        if target is None or target.path != path or not op.dominates(target):
            continue
        is_copy = any(target in others for others in copies.values())
        if target in originals and target.kind != op.kind:
            originals[op] = originals[target]
        elif op.kind == Kind.UNDO and target.kind in LIST_INSERTIONS and not is_copy:
            originals[op] = target
        if op in originals and version.counts(op):
            targets[op] = target
    hidden: set[Op] = set()
    for original in set(originals.values()):
        undos = (op for op in targets if op.kind == Kind.UNDO and originals[op] is original)
        deleted = {undo.references[1] for undo in undos}
        candidates = [c for c in copies[original] if version.counts(c) and c.id not in deleted]
        edited = [copy for copy in candidates if _is_edited(version, copy)]
        visible = edited or sorted(candidates, key=order_key)[:1] or [original]
        if not version.counts(original) or not is_in_effect(original, targets):
            visible = []
        hidden |= {original, *copies[original]} - set(visible)
    return hidden


def _is_edited(version: Version, copy: Op) -> bool:
    history, path = version.history, copy.path
    sequence = sequence_of(history, path)
    edits = [position.op for position in sequence.positions if position.insertion is copy]
    edits += [op for op, element in sequence.targets.items() if element is copy]
    for step in history.children[path]:
        if step.key == copy.id:
            edits += history.ops_within((*path, step))
    return any(copy.commit in op.commit.past and version.counts(op) for op in edits)


def _array_of(element: Op) -> Op | None:
    """Returns the make of the element's atomic array, or None for an individual element."""
    makes = atomic_makes(element.commit, element.path)
    return makes[-1] if makes and element.dominates(makes[0]) else None


def _losing_arrays(
    version: Version, path: Path, elements: list[Op]
) -> tuple[set[Op], list[list[Op]]]:
    """Returns the makes of the arrays that are not visible, and the elements of each conflict."""
    arrays: dict[Op, list[Op]] = defaultdict(list)
    for make in version.uncleared(path, Kind.MAKE):
        if make.commit.has_current_rules and make in atomic_makes(make.commit, path)[-1:]:
            arrays[make] = []
    for element in elements:
        if array := _array_of(element):
            arrays[array].append(element)
    ranked = sorted(arrays, key=order_key, reverse=True)
    ops = [op for op in version.history.ops_within(path) if version.counts(op)]

    def seen_together(first: Op, second: Op) -> bool:
        return any(op.dominates(first) and op.dominates(second) for op in ops)

    losers, conflicts = set(), []
    for index, make in enumerate(ranked[1:], start=1):
        if not arrays[make] and any(seen_together(make, other) for other in ranked[:index]):
            continue
        if not seen_together(make, ranked[0]) or _was_overridden(version):
            losers.add(make)
            conflicts.append(arrays[make])
    return losers, conflicts


def _is_duplicate(version: Version, element: Op, elements: list[Op], slots: dict[Op, Slot]) -> bool:
    if element.kind != Kind.INSERT_UNIQUE:
        return False
    value = cbor.encode(slot_value(slots[element]))
    for other in elements:
        if cbor.encode(slot_value(slots[other])) != value:
            continue
        has_priority = other.kind != Kind.INSERT_UNIQUE or other.order_key < element.order_key
        if other.is_concurrent_with(element) and has_priority:
            return True
        if element.dominates(other) and _was_overridden(version):
            return True
    return False


def _was_overridden(version: Version) -> bool:
    return bool(version.overridden) or any(map(deletion.overridden_for, version.history.commits))
