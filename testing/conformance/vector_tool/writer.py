"""Encodes blocks as a saved document or a checkpoint (columns.md and data.md)."""

import zlib
from collections import defaultdict

from pleach_reader import cbor, columns
from pleach_reader.binary import sha256, sized, uvarint, zigzag
from pleach_reader.block import Block, height_and_lamport
from pleach_reader.cbor import Value
from pleach_reader.columns import SignedBlocks
from pleach_reader.ops import HAS_LENGTH, HAS_POSITION, Type, is_run
from pleach_reader.payload import Columns, predict

from .notation import AUTHORS, ID_HASH, SCOPE, Entry

COLUMN_NAMES = (
    *("flags", "numbers", "runs", "kinds", "containers", "positions", "lengths", "sizes"),
    *("references", "values", "tables", "text", "payloads", "ids"),
)
EARLIER_LAYOUT = 0


def sign(block: Block) -> bytes:
    author = next(author for author in AUTHORS.values() if author.key == block.author)
    return author.sign(block.signed_bytes)


def sign_tips(entries: list[Entry]) -> SignedBlocks:
    blocks = [entry.block for entry in entries]
    continued = {block.back for block in blocks}
    tips = {i: sign(block) for i, block in enumerate(blocks) if block.digest not in continued}
    return SignedBlocks(blocks, tips)


def uint32(number: int) -> bytes:
    return number.to_bytes(4, "big")


def deflate(data: bytes) -> bytes:
    """Returns the length of the data, and the deflated data."""
    compressor = zlib.compressobj(wbits=-zlib.MAX_WBITS, strategy=zlib.Z_HUFFMAN_ONLY)
    return uint32(len(data)) + compressor.compress(data) + compressor.flush()


def with_header(signed: SignedBlocks, deflated: bytes) -> bytes:
    signatures = b"".join(uint32(index) + value for index, value in signed.signatures.items())
    return signed.checksum() + uint32(len(signed.signatures)) + signatures + deflated


def envelope(data: bytes) -> list[Value]:
    return ["pld2", SCOPE, ID_HASH, Type.MAP, data]


def encode_blocks(entries: list[Entry], signed: SignedBlocks | None = None) -> bytes:
    return with_header(signed or sign_tips(entries), deflate(encode_columns(entries)))


def saved_document(entries: list[Entry], signed: SignedBlocks | None = None) -> bytes:
    return cbor.encode(envelope(encode_blocks(entries, signed)))


def checkpoint(
    entries: list[Entry],
    signed: SignedBlocks | None = None,
    *,
    magic: bytes = b"plc2",
    layout: int = EARLIER_LAYOUT,
) -> bytes:
    """Returns a checkpoint with two segments, and without a state that any reader could use."""
    signatures = (signed or sign_tips(entries)).signatures
    data = magic + uvarint(layout) + SCOPE + ID_HASH + uvarint(2)
    for segment in (entries[:1], entries[1:]):
        unsigned = SignedBlocks([entry.block for entry in segment], {})
        data += uvarint(len(segment)) + sized(encode_blocks(segment, unsigned))
    data += uvarint(len(signatures))
    data += b"".join(uvarint(index) + value for index, value in signatures.items())
    data += sized(b"")
    return data + sha256(data)


def encode_columns(entries: list[Entry]) -> bytes:
    encoder = _BlockEncoder()
    for entry in entries:
        encoder.add(entry)
    return b"".join(sized(encoder.columns[name]) for name in COLUMN_NAMES)


class _BlockEncoder:
    def __init__(self) -> None:
        self.columns: dict[str, bytes] = defaultdict(bytes)
        self.blocks: list[Block] = []
        # The digests in the order of their distances: the blocks, and then the outside blocks.
        self.digests: list[bytes] = []
        self.last_blocks: dict[bytes, Block] = {}
        self.last_positions: dict[bytes, int] = {}

    def add(self, entry: Entry) -> None:
        block, flags = entry.block, 0
        previous = self.last_blocks.get(block.author)
        if not self.blocks or self.blocks[-1].author != block.author:
            flags |= columns.AUTHOR
            self._write("numbers", [*self.last_blocks, block.author].index(block.author))
            self.columns["ids"] += b"" if previous else block.author
        if not previous or (block.back, block.seq) != (previous.digest, previous.seq + 1):
            flags |= columns.SEQ
            self._write("numbers", block.seq)
            self._write_links([block.back] if block.back else [])
        if block.parents:
            flags |= columns.PARENTS
            self._write("numbers", len(block.parents))
            self._write_links(list(block.parents))
        if block.op_count != 1:
            flags |= columns.OP_COUNT
            self._write("numbers", block.op_count)
        if block.payload_type:
            flags |= columns.PAYLOAD_TYPE
            self._write("numbers", block.payload_type)
        linked = (other for other in self.blocks if other.digest in block.links)
        if (block.height, block.lamport) != height_and_lamport(linked):
            flags |= columns.HEIGHT
            self._write("numbers", block.height, block.lamport)
        if entry.columns:
            self._split(block.author, entry.columns)
        else:
            flags |= columns.UNSPLIT
            self._write("sizes", len(block.payload))
            self.columns["payloads"] += block.payload
        self.columns["flags"] += bytes([flags])
        self.blocks.append(block)
        self.digests.insert(0, block.digest)
        self.last_blocks[block.author] = block

    def _split(self, author: bytes, payload: Columns) -> None:
        self._write("runs", len(payload.kinds))
        self._write("containers", *payload.containers)
        self.columns["kinds"] += bytes(payload.kinds)
        self.columns["text"] += payload.text
        omits_last = payload.kinds and is_run(payload.kinds[-1])
        self._write("lengths", *(payload.lengths[:-1] if omits_last else payload.lengths))
        lengths, deltas = iter(payload.lengths), iter(payload.deltas)
        predictions: dict[int, int] = {}
        for kind, container in zip(payload.kinds, payload.containers, strict=True):
            length = next(lengths) if kind & HAS_LENGTH else 1
            if kind & HAS_POSITION:
                delta = next(deltas)
                base = 0 if predictions else self.last_positions.get(author, 0)
                self._write("positions", zigzag(delta - base))
                position = predictions.get(container, 0) + delta
                predictions[container] = predict(kind, position, length)
        if predictions:
            self.last_positions[author] = next(iter(predictions.values()))
        if payload.kinds and not payload.has_short_form():
            parts = (payload.references, payload.values, payload.container_table)
            for name, data in zip(("references", "values", "tables"), parts, strict=True):
                self._write("sizes", len(data))
                self.columns[name] += data
            self._write("sizes", len(payload.block_table))
            self._write_links(payload.block_table)

    def _write(self, column: str, *numbers: int) -> None:
        self.columns[column] += b"".join(map(uvarint, numbers))

    def _write_links(self, digests: list[bytes]) -> None:
        for digest in digests:
            if digest in self.digests:
                self._write("numbers", self.digests.index(digest) + 1)
            else:
                self._write("numbers", 0)
                self.columns["ids"] += digest
                self.digests.append(digest)
