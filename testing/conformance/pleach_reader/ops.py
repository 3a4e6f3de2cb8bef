"""Defines the kinds of ops and the addresses of containers (data.md)."""

from dataclasses import dataclass
from enum import IntEnum
from typing import NamedTuple

from .cbor import Value

# These bits of a kind number select the columns that the kind uses.
HAS_POSITION = 0x80
HAS_LENGTH = 0x40
HAS_REFERENCE = 0x20
HAS_VALUE = 0x10
HAS_TEXT = 0x08
WIDE = 0x04


class Kind(IntEnum):
    MAKE = 0x00
    CLEAR = 0x01
    AT_LEAST = 0x04
    AT_MOST = 0x05
    RULES = 0x06
    KEEP = 0x07  # On the root map, this number is the op "passive".
    SET = 0x10
    ADD = 0x11
    REMOVE = 0x12
    SET_WITH_TIME = 0x13
    PLACE = 0x14
    SKIP = 0x15
    TIME = 0x16
    CANCEL = 0x20
    REDO = 0x21
    UNDO = 0x24
    SET_AT = 0x90
    MOVE = 0x91
    DELETE = 0xC0
    DELETE_BACKWARD = 0xC1
    INSERT_TEXT = 0xC8
    INSERT = 0xD0
    INSERT_UNIQUE = 0xD1
    MARK = 0xD4


class Type(IntEnum):
    MAP = 1
    LIST = 2
    TEXT = 3
    REGISTER = 4
    NUMBER = 5
    COUNTER = 6
    SET = 7
    TREE = 12
    DECIMAL_INCREMENTS = 14


class OpId(NamedTuple):
    """Identifies an op. Inside a payload, an empty digest means the payload's own block."""

    digest: bytes
    number: int


# A key of bytes is the DAG-CBOR of a scalar other than a string. Such a key is only preserved.
type Key = str | OpId | bytes


class Step(NamedTuple):
    """Addresses a child of a container."""

    key: Key
    type: int


# The empty path addresses the root.
type Path = tuple[Step, ...]


@dataclass(frozen=True)
class Run:
    """One op, or several ops of one kind at adjacent positions."""

    kind: int
    path: Path = ()
    position: int = 0
    length: int = 1
    references: tuple[OpId, ...] = ()
    values: tuple[Value, ...] = ()
    text: str = ""


def is_run(kind: int) -> bool:
    return kind & (HAS_LENGTH | WIDE) == HAS_LENGTH


def op_count(kind: int, length: int) -> int:
    return length if is_run(kind) else 1
