"""Decodes and verifies saved documents and checkpoints (data.md, "Updates and versions")."""

import re

from . import cbor, columns, ed25519
from .binary import FormatError, Input, require, sha256
from .block import Block, document_id
from .columns import SignedBlocks
from .ops import Type

UNSIGNED_BLOCKS_MAX = 512
STATE_LAYOUT_MAX = 2


def read_blocks(file: bytes) -> list[Block]:
    """Returns the blocks to merge, each after its links. Raises a FormatError to refuse a file."""
    later = re.match(rb"(..pld|plc)[3-9]", file, re.DOTALL)
    require(later is None, "the file has a later version: use a later reader")
    is_checkpoint = file[:4] in (b"plc1", b"plc2")
    signed, proofs = _decode_checkpoint(file) if is_checkpoint else _decode_updates(file)
    require(proofs < len(signed.blocks), "the file has no blocks other than proofs")
    _verify_signatures(signed)
    known: dict[bytes, Block] = {}
    for block in signed.blocks[: len(signed.blocks) - proofs]:
        require(block.payload_type == 0, "a payload type is not 0")
        block.validate_structure(known)
        known[block.digest] = block
    return list(known.values())


def _decode_updates(file: bytes) -> tuple[SignedBlocks, int]:
    match cbor.decode(file):
        case ["pld1" | "pld2", bytes(scope), bytes(id_hash), root_type, bytes(data), *rest]:
            require(len(scope) == len(id_hash) == 32, "an id does not have 32 bytes")
            require(cbor.is_integer(root_type) and root_type == Type.MAP, "the root is not a map")
            signed = columns.decode(data, document_id(scope, Type.MAP, id_hash))
            if not rest:
                return signed, 0
            if len(rest) == 1 and cbor.is_integer(rest[0]) and rest[0] > 0:
                return signed, rest[0]
    raise FormatError("the file is not a saved document")


def _decode_checkpoint(file: bytes) -> tuple[SignedBlocks, int]:
    require(sha256(file[:-32]) == file[-32:], "the checksum of the checkpoint is wrong")
    source = Input(file[4:-32])
    require(source.uvarint() <= STATE_LAYOUT_MAX, "the state has a later layout")
    scope, id_hash = source.take(32), source.take(32)
    document = document_id(scope, Type.MAP, id_hash)
    blocks: list[Block] = []
    for _ in range(source.uvarint()):
        count = source.uvarint()
        segment = columns.decode(source.sized(), document).blocks
        require(len(segment) == count, "a segment has the wrong number of blocks")
        blocks += segment
    signatures = {source.uvarint(): source.take(64) for _ in range(source.uvarint())}
    require(all(index < len(blocks) for index in signatures), "a signature has no block")
    data = source.sized()
    proofs = columns.decode(data, document) if data else SignedBlocks([], {})
    signatures |= {len(blocks) + index: value for index, value in proofs.signatures.items()}
    return SignedBlocks(blocks + proofs.blocks, signatures), len(proofs.blocks)


def _verify_signatures(signed: SignedBlocks) -> None:
    """Requires a valid signature on each block, or on a later block of the block's chain."""
    # For each block, the number of blocks from that block to the next signature of its chain.
    distances: dict[bytes | None, int] = {}
    for index, block in reversed(list(enumerate(signed.blocks))):
        if index in signed.signatures:
            valid = ed25519.verify(block.author, block.signed_bytes, signed.signatures[index])
            require(valid, "a signature is invalid")
            distances[block.digest] = 0
        require(block.digest in distances, "the last block of a chain is not signed")
        require(distances[block.digest] <= UNSIGNED_BLOCKS_MAX, "a signature is too far away")
        distance = distances[block.digest] + 1
        distances[block.back] = min(distance, distances.get(block.back, distance))
