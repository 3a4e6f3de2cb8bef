"""Defines the merged content of containers (data.md, "Canonical state")."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from enum import IntEnum

from .cbor import Value
from .history import Op, OrderKey
from .ops import Path
from .version import Version


class Rank(IntEnum):
    """Orders the containers of a slot before their K does."""

    DECIMAL_ADDS_ONLY = 0
    REPLACED_TEXT = 1
    ADDS_ONLY = 2
    NORMAL = 3


@dataclass
class Content:
    """A visible container."""

    # The op whose K is the K of the container.
    latest: Op
    # The type number and the content, as in the canonical state.
    state: list[Value]
    # The visible value, followed by the conflicts.
    values: list[Value]
    spans: list[Value] = field(default_factory=list)
    rank: Rank = Rank.NORMAL

    def sort_key(self) -> tuple[Rank, OrderKey]:
        return self.rank, self.latest.order_key


# The visible containers under one key or in one element. The first container is returned.
type Slot = list[Content]

# Reads the slots below a container by their keys. Containers with children receive this function.
type SlotReader = Callable[[Version, Path, str | Op], Slot]


def slot_state(slot: Slot) -> Value:
    return [content.state for content in slot]


def slot_value(slot: Slot) -> Value:
    return slot[0].values[0] if slot else None


def latest_ops(slots: Iterable[Slot]) -> list[Op]:
    return [content.latest for slot in slots for content in slot]
