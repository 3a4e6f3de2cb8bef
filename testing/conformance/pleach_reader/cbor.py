"""Reads and writes canonical DAG-CBOR (blocks.md, "CID and canonical bytes")."""

import math
import struct
from dataclasses import dataclass
from typing import TypeGuard

from .binary import FormatError, Input, require, utf8

NESTING_MAX = 128
LINK_TAG = 42


@dataclass(frozen=True)
class Link:
    """A binary CID."""

    cid: bytes


type Value = bool | int | float | str | bytes | Link | list[Value] | dict[str, Value] | None


def is_integer(value: Value) -> TypeGuard[int]:
    """Tests for an integer, and excludes the booleans, which are integers in Python."""
    return type(value) is int


def key_order(key: str) -> tuple[int, bytes]:
    return len(key.encode()), key.encode()


def encode(value: Value) -> bytes:
    match value:
        case None:
            return b"\xf6"
        case bool():
            return b"\xf5" if value else b"\xf4"
        case int():
            return _header(0, value) if value >= 0 else _header(1, -1 - value)
        case float():
            return b"\xfb" + struct.pack(">d", value)
        case bytes():
            return _header(2, len(value)) + value
        case str():
            return _header(3, len(value.encode())) + value.encode()
        case list():
            return _header(4, len(value)) + b"".join(map(encode, value))
        case dict():
            entries = (encode(key) + encode(value[key]) for key in sorted(value, key=key_order))
            return _header(5, len(value)) + b"".join(entries)
        case Link():
            return _header(6, LINK_TAG) + encode(b"\0" + value.cid)


def decode(data: bytes) -> Value:
    """Decodes exactly one item, and raises a FormatError unless the bytes are canonical."""
    value = read(Input(data))
    require(encode(value) == data, "the bytes are not one item of canonical DAG-CBOR")
    return value


def read(source: Input, nesting: int = NESTING_MAX) -> Value:
    """Reads the next item. The caller encodes the item again to validate the canonical form."""
    major, argument = divmod(source.byte(), 32)
    if major == 7:
        return _read_simple(source, argument)
    require(argument < 28, "a CBOR length is indefinite or reserved")
    if argument >= 24:
        argument = int.from_bytes(source.take(1 << argument - 24), "big")
    match major:
        case 0:
            return argument
        case 1:
            return -1 - argument
        case 2:
            return source.take(argument)
        case 3:
            return utf8(source.take(argument))
        case 6:
            require(argument == LINK_TAG, "a CBOR tag is not 42")
            return Link(_read_string(source, 2)[1:])
    require(nesting > 0, "a value is nested too deeply")
    if major == 4:
        return [read(source, nesting - 1) for _ in range(argument)]
    return {utf8(_read_string(source, 3)): read(source, nesting - 1) for _ in range(argument)}


def _read_string(source: Input, expected_major: int) -> bytes:
    major, length = divmod(source.byte(), 32)
    require(major == expected_major and length < 28, "a map key or a link has the wrong type")
    if length >= 24:
        length = int.from_bytes(source.take(1 << length - 24), "big")
    return source.take(length)


def _read_simple(source: Input, argument: int) -> Value:
    if argument == 27:
        number: float = struct.unpack(">d", source.take(8))[0]
        require(math.isfinite(number), "a float is not finite")
        return number
    if 20 <= argument <= 22:
        return (False, True, None)[argument - 20]
    raise FormatError("a simple CBOR value is not allowed")


def _header(major: int, argument: int) -> bytes:
    if argument < 24:
        return bytes([major << 5 | argument])
    exponent = next(e for e in range(4) if argument < 1 << (8 << e))
    return bytes([major << 5 | 24 + exponent]) + argument.to_bytes(1 << exponent, "big")
