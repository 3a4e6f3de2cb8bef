"""Defines the encodings that the vectors name. The first table is valid, and the second is not."""

import zlib
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from pleach_reader import cbor, ed25519
from pleach_reader.binary import sized, uvarint, zigzag
from pleach_reader.cbor import Value
from pleach_reader.columns import HAS_REPEATS, SignedBlocks

from .notation import AUTHORS, Entry, new_block
from .writer import (
    checkpoint,
    deflate,
    encode_blocks,
    encode_columns,
    envelope,
    saved_document,
    sign,
    sign_tips,
    uint32,
    with_header,
)

type Encoding = Callable[[list[Entry]], bytes]


def _with_deflated(change: Callable[[bytes], bytes]) -> Encoding:
    """Returns an encoding in which the function turns the columns into their deflated form."""
    return lambda entries: cbor.encode(
        envelope(with_header(sign_tips(entries), change(encode_columns(entries))))
    )


def _with_item(index: int, change: Callable[[Any], Value]) -> Encoding:
    def encode(entries: list[Entry]) -> bytes:
        items = envelope(encode_blocks(entries))
        items[index] = change(items[index])
        return cbor.encode(items)

    return encode


def _with_last_block(**changes: Any) -> Encoding:
    return lambda entries: saved_document(
        [*entries[:-1], Entry(replace(entries[-1].block, **changes), entries[-1].columns)]
    )


def _with_signature(
    index: int, change: Callable[[bytes], bytes], write: Callable[..., bytes] = saved_document
) -> Encoding:
    """Returns an encoding that changes the signature of a block. An empty result is omitted."""

    def encode(entries: list[Entry]) -> bytes:
        signed = sign_tips(entries)
        signatures = signed.signatures | {index: change(sign(entries[index].block))}
        kept = {i: signature for i, signature in sorted(signatures.items()) if signature}
        return write(entries, SignedBlocks(signed.blocks, kept))

    return encode


def _with_unsigned_blocks(count: int) -> Encoding:
    """Returns an encoding that appends empty blocks to the single block, and signs the last."""

    def encode(entries: list[Entry]) -> bytes:
        chain = list(entries)
        for _ in range(count):
            chain.append(Entry(new_block("ann", [chain[-1].block], 0, b""), None))
        return saved_document(chain)

    return encode


def _with_repeat(distance: int) -> Encoding:
    """Returns an encoding that replaces the last six bytes of "abababab" with a repeat."""

    def remove_repeat(data: bytes) -> bytes:
        gap = data.index(b"abababab") + 2
        lists = b"".join(sized(uvarint(number)) for number in (gap, 6, zigzag(distance)))
        rest = data[:gap] + data[gap + 6 :]
        return uint32(HAS_REPEATS) + deflate(uvarint(len(data)) + lists + rest)

    return _with_deflated(remove_repeat)


def _with_proofs(count: int) -> Encoding:
    return lambda entries: cbor.encode([*envelope(encode_blocks(entries)), count])


def _flip_bit(data: bytes) -> bytes:
    return bytes([data[0] ^ 1]) + data[1:]


def _add_order(signature: bytes) -> bytes:
    s = int.from_bytes(signature[32:], "little") + ed25519.ORDER
    return signature[:32] + s.to_bytes(32, "little")


def _small_order_key(entries: list[Entry]) -> bytes:
    """With the identity as the key, R = B and S = 1 satisfy the equation for every message."""
    block = replace(entries[0].block, author=ed25519.encode(ed25519.IDENTITY))
    signature = ed25519.encode(ed25519.BASE) + (1).to_bytes(32, "little")
    return saved_document([Entry(block, None)], SignedBlocks([block], {0: signature}))


def _excessive_expansion(entries: list[Entry]) -> bytes:
    def deflate_fully(data: bytes) -> bytes:
        return uint32(len(data)) + zlib.compress(data, 9, -zlib.MAX_WBITS)

    block = new_block("ann", [entries[-1].block], 1, b"\1\0" + b"a" * 40_000)
    return _with_deflated(deflate_fully)([*entries, Entry(block, None)])


VALID: dict[str, Encoding] = {
    "plain": saved_document,
    "unsplit": lambda entries: saved_document([Entry(entry.block, None) for entry in entries]),
    "repeats": _with_repeat(2),
    "one-proof": _with_proofs(1),
    "version-1": _with_item(0, lambda _: "pld1"),
    "checkpoint": checkpoint,
    "checkpoint-version-1": lambda entries: checkpoint(entries, magic=b"plc1"),
    "512-unsigned-blocks": _with_unsigned_blocks(512),
}

INVALID: dict[str, Encoding] = {
    "empty-file": lambda _: b"",
    "truncated": lambda entries: saved_document(entries)[:-1],
    "trailing-byte": lambda entries: saved_document(entries) + b"\0",
    "long-cbor-header": lambda entries: b"\x98\x05" + saved_document(entries)[1:],
    "unknown-format": _with_item(0, lambda _: "json"),
    "later-version": _with_item(0, lambda _: "pld3"),
    "short-scope-id": _with_item(1, lambda scope: scope[1:]),
    "other-document": _with_item(2, _flip_bit),
    "wrong-checksum": _with_item(4, _flip_bit),
    "wrong-inflated-length": _with_deflated(lambda data: uint32(len(data) + 1) + deflate(data)[4:]),
    "byte-after-deflate": _with_deflated(lambda data: deflate(data) + b"\0"),
    "byte-after-columns": _with_deflated(lambda data: deflate(data + b"\0")),
    "excessive-expansion": _excessive_expansion,
    "repeat-before-start": _with_repeat(10_000),
    "wrong-signature": _with_signature(1, _flip_bit),
    "wrong-earlier-signature": _with_signature(0, _flip_bit),
    "unreduced-signature": _with_signature(1, _add_order),
    "missing-signature": _with_signature(1, lambda _: b""),
    "small-order-key": _small_order_key,
    "513-unsigned-blocks": _with_unsigned_blocks(513),
    "missing-parent": lambda entries: saved_document(entries[1:]),
    "wrong-height": _with_last_block(height=9),
    "wrong-lamport-number": _with_last_block(lamport=99),
    "wrong-seq": _with_last_block(seq=3),
    "back-of-other-author": _with_last_block(author=AUTHORS["bob"].key),
    "payload-type": _with_last_block(payload_type=1),
    "no-blocks": lambda _: saved_document([]),
    "back-among-parents": lambda e: _with_last_block(parents=(e[0].block.digest,))(e),
    "zero-proofs": _with_proofs(0),
    "only-proofs": _with_proofs(2),
    "later-checkpoint": lambda entries: checkpoint(entries, magic=b"plc3"),
    "later-layout": lambda entries: checkpoint(entries, layout=100),
    "checkpoint-checksum": lambda entries: checkpoint(entries)[:-32] + bytes(32),
    "checkpoint-signature": _with_signature(1, _flip_bit, checkpoint),
}
