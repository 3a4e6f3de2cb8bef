"""Merges trees (data.md, "Trees")."""

from collections.abc import Iterator
from typing import NamedTuple

from .cbor import Value
from .content import Content, SlotReader, slot_value
from .history import Op, latest, order_key
from .maps import read_map
from .ops import Kind, Path, Step, Type
from .version import Version

ANCESTORS_MAX = 256
LEVELS_MAX = 24


class Placement(NamedTuple):
    node: str
    parent: str | None
    key: bytes


def read_tree(version: Version, path: Path, read_slot: SlotReader) -> Content | None:
    placements: dict[str, Placement] = {}
    ops_by_node: dict[str, list[Op]] = {}
    for op in sorted(version.ops(path, Kind.PLACE), key=order_key):
        match op.value:
            case [str(node), None | str() as parent, bytes(key)]:
                ops_by_node.setdefault(node, []).append(op)
                ancestors = list(_upwards(placements, parent))
                if node not in ancestors and len(ancestors) < ANCESTORS_MAX:
                    placements[node] = Placement(node, parent, key)
    for step in version.history.children[path]:
        if isinstance(step.key, str) and step.type == Type.MAP:
            ops = filter(version.counts, version.history.ops_within((*path, step)))
            ops_by_node.setdefault(step.key, []).extend(ops)

    live_ops, removes = version.makes(path), version.ops(path, Kind.REMOVE)
    visible: set[str] = set()
    for node, node_ops in ops_by_node.items():
        clears = version.clears(path) + [op for op in removes if op.value == node]
        live = [op for op in node_ops if not any(clear.dominates(op) for clear in clears)]
        if live:
            live_ops += live
            visible.update(_upwards(placements, node))
    if not live_ops:
        return None

    nodes = [placements.get(node, Placement(node, None, b"")) for node in visible]
    nodes.sort(key=lambda placement: (placement.key, placement.node))
    rows: list[Value] = []

    def read_children(parent: str | None, level: int) -> list[Value]:
        """Returns the values of the nodes below the parent, and appends their rows."""
        values: list[Value] = []
        for node in (placement.node for placement in nodes if placement.parent == parent):
            content = read_map(version, _fields(path, node), read_slot)
            rows.append([node, parent, content.state if content else [Type.MAP, {}]])
            fields = slot_value([content] if content else [])
            children = read_children(node, level + 1)
            is_flat = level > LEVELS_MAX
            own: dict[str, Value] = {"_id": node, "children": [] if is_flat else children}
            values.append(fields | own if isinstance(fields, dict) else own)
            values += children if is_flat else []
        return values

    top_level = read_children(None, 1)
    return Content(latest(live_ops), [Type.TREE, rows], [top_level])


def _fields(tree: Path, node: str) -> Path:
    return (*tree, Step(node, Type.MAP))


def _upwards(placements: dict[str, Placement], node: str | None) -> Iterator[str]:
    """Yields the node and its ancestors."""
    while node is not None:
        yield node
        node = placements[node].parent if node in placements else None
