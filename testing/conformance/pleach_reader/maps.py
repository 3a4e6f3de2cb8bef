"""Merges maps (data.md, "Op semantics" and "Atomic objects")."""

from .cbor import Value
from .content import Content, Slot, SlotReader, latest_ops, slot_state, slot_value
from .history import Commit, latest, order_key
from .ops import Path, Type
from .version import Version, atomic_makes


def read_map(version: Version, path: Path, read_slot: SlotReader) -> Content | None:
    fields, makes = read_fields(version, path, read_slot), version.makes(path)
    if not fields and not makes:
        return None
    atomic = [m for m in makes if path and m.commit.time and m in atomic_makes(m.commit, path)[-1:]]
    losers = [make.commit for make in sorted(atomic, key=order_key, reverse=True)[1:]]
    visible = {
        k: slot for k, slot in fields.items() if latest(latest_ops([slot])).commit not in losers
    }

    def as_written(commit: Commit) -> dict[str, Slot]:
        return read_fields(version.restricted_to(lambda op: op.commit is commit), path, read_slot)

    objects = [visible, *map(as_written, losers)]
    states: list[Value] = [{key: slot_state(slot) for key, slot in o.items()} for o in objects]
    values: list[Value] = [{key: slot_value(slot) for key, slot in o.items()} for o in objects]
    state: list[Value] = [Type.MAP, states[0], states[1:]] if losers else [Type.MAP, states[0]]
    return Content(latest(makes + latest_ops(fields.values())), state, values)


def read_fields(version: Version, path: Path, read_slot: SlotReader) -> dict[str, Slot]:
    keys = {step.key for step in version.history.children[path] if isinstance(step.key, str)}
    return {key: slot for key in sorted(keys) if (slot := read_slot(version, path, key))}
