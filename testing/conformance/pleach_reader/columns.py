"""Decodes a sequence of blocks (columns.md)."""

import zlib
from dataclasses import dataclass

from .binary import FormatError, Input, require, sha256, unzigzag
from .block import Block, height_and_lamport
from .ops import HAS_LENGTH, HAS_POSITION, HAS_TEXT, is_run, op_count
from .payload import Columns, predict

# These flags of a block indicate the fields that are present.
AUTHOR = 0x01
SEQ = 0x02
PARENTS = 0x04
MEMBER_HEADS = 0x08
OP_COUNT = 0x10
PAYLOAD_TYPE = 0x20
HEIGHT = 0x40
UNSPLIT = 0x80

HAS_REPEATS = 0xFFFFFFFF
EXPANSION_MAX = 64


@dataclass
class SignedBlocks:
    """Blocks, and the signatures of some blocks by their indexes."""

    blocks: list[Block]
    signatures: dict[int, bytes]

    def checksum(self) -> bytes:
        parts = (block.cid + self.signatures.get(i, b"") for i, block in enumerate(self.blocks))
        return sha256(b"".join(parts))[:8]


def decode(data: bytes, document: bytes) -> SignedBlocks:
    """Rebuilds the blocks, and validates the checksum but not the signatures."""
    source = Input(data)
    checksum = source.take(8)
    signatures = [(source.uint32(), source.take(64)) for _ in range(source.uint32())]
    result = SignedBlocks(_BlockDecoder(_inflate(source), document).decode(), dict(signatures))
    indexes = [index for index, _ in signatures]
    require(indexes == sorted(set(indexes)), "the indexes of the signatures do not ascend")
    require(all(index < len(result.blocks) for index in indexes), "a signature has no block")
    require(result.checksum() == checksum, "the checksum is wrong")
    return result


def _inflate(source: Input) -> bytes:
    length = source.uint32()
    has_repeats = length == HAS_REPEATS
    if has_repeats:
        length = source.uint32()
    deflated = source.rest()
    limit = EXPANSION_MAX * len(deflated)
    require(length <= limit, "the columns expand too much")
    inflater = zlib.decompressobj(-zlib.MAX_WBITS)
    try:
        data = inflater.decompress(deflated, length + 1)
    except zlib.error as error:
        raise FormatError("the columns do not inflate") from error
    require(len(data) == length and inflater.eof, "the inflated length is wrong")
    require(not inflater.unused_data, "bytes follow the deflated columns")
    return _restore_repeats(Input(data), limit) if has_repeats else data


def _restore_repeats(source: Input, limit: int) -> bytes:
    total = source.uvarint()
    require(total <= limit, "the repeats expand too much")
    gaps, lengths, distances = (Input(source.sized()) for _ in range(3))
    result = bytearray()
    distance = 0
    while gaps.has_more():
        result += source.take(gaps.uvarint())
        distance += unzigzag(distances.uvarint())
        length = lengths.uvarint()
        require(1 <= distance <= len(result), "a repeat starts outside the columns")
        require(len(result) + length <= total, "a repeat ends outside the columns")
        for _ in range(length):
            result.append(result[-distance])
    result += source.rest()
    require(not lengths.has_more() and not distances.has_more(), "a repeat has no gap")
    require(len(result) == total, "the restored length is wrong")
    return bytes(result)


class _BlockDecoder:
    def __init__(self, data: bytes, document: bytes) -> None:
        source = Input(data)
        self.columns = [Input(source.sized()) for _ in range(14)]
        require(not source.has_more(), "bytes follow the last column")
        self.flags, self.numbers, self.runs, self.kinds, self.containers = self.columns[:5]
        self.positions, self.lengths, self.sizes, self.references = self.columns[5:9]
        self.values, self.tables, self.text, self.payloads, self.ids = self.columns[9:]
        self.document = document
        self.blocks: list[Block] = []
        self.by_digest: dict[bytes, Block] = {}
        self.outside: list[bytes] = []
        self.authors: list[bytes] = []
        self.last_blocks: dict[bytes, Block] = {}
        self.last_positions: dict[bytes, int] = {}

    def decode(self) -> list[Block]:
        for flags in self.flags.rest():
            block = self._block(flags)
            block.validate_bounds()
            self.blocks.append(block)
            self.by_digest[block.digest] = self.last_blocks[block.author] = block
        require(not any(column.has_more() for column in self.columns), "a column has unread bytes")
        return self.blocks

    def _block(self, flags: int) -> Block:
        author = self._author(flags)
        previous = self.last_blocks.get(author)
        if flags & SEQ:
            seq = self.numbers.uvarint()
            back = self._link() if seq > 1 else None
        else:
            seq, back = (previous.seq + 1, previous.digest) if previous else (1, None)
        parents = self._links() if flags & PARENTS else ()
        inherited_heads = previous.member_heads if previous else ()
        heads = self._links() if flags & MEMBER_HEADS else inherited_heads
        ops = self.numbers.uvarint() if flags & OP_COUNT else 1
        payload_type = self.numbers.uvarint() if flags & PAYLOAD_TYPE else 0
        if flags & HEIGHT:
            height, lamport = self.numbers.uvarint(), self.numbers.uvarint()
        else:
            linked = (self.by_digest[link] for link in (*parents, back) if link in self.by_digest)
            height, lamport = height_and_lamport(linked)
        if flags & UNSPLIT:
            payload = self.payloads.take(self.sizes.uvarint())
        else:
            payload = self._payload(author, ops)
        return Block(
            author=author,
            back=back,
            member_heads=heads,
            document=self.document,
            height=height,
            lamport=lamport,
            op_count=ops,
            payload=payload,
            parents=parents,
            seq=seq,
            payload_type=payload_type,
        )

    def _author(self, flags: int) -> bytes:
        if not flags & AUTHOR:
            require(self.blocks, "the first block has no author")
            return self.blocks[-1].author
        row = self.numbers.uvarint()
        require(row <= len(self.authors), "the row of an author is out of range")
        if row == len(self.authors):
            self.authors.append(self.ids.take(32))
        return self.authors[row]

    def _links(self) -> tuple[bytes, ...]:
        return tuple(self._link() for _ in range(self.numbers.uvarint()))

    def _link(self) -> bytes:
        distance = self.numbers.uvarint()
        if distance == 0:
            self.outside.append(self.ids.take(32))
            return self.outside[-1]
        if distance <= len(self.blocks):
            return self.blocks[-distance].digest
        require(distance <= len(self.blocks) + len(self.outside), "a link is out of range")
        return self.outside[distance - len(self.blocks) - 1]

    def _payload(self, author: bytes, ops: int) -> bytes:
        columns = Columns()
        predictions: dict[int, int] = {}
        count = self.runs.uvarint()
        for index in range(count):
            kind, container = self.kinds.byte(), self.containers.uvarint()
            columns.kinds.append(kind)
            columns.containers.append(container)
            length = 1
            if kind & HAS_LENGTH:
                length = ops if is_run(kind) and index == count - 1 else self.lengths.uvarint()
                require(length >= 0, "the runs have more ops than the block")
                columns.lengths.append(length)
            ops -= op_count(kind, length)
            if kind & HAS_POSITION:
                delta = unzigzag(self.positions.uvarint())
                if not predictions:
                    delta += self.last_positions.get(author, 0)
                columns.deltas.append(delta)
                position = predictions.get(container, 0) + delta
                predictions[container] = predict(kind, position, length)
            if kind & HAS_TEXT:
                columns.text += self.text.characters(length)
        if predictions:
            self.last_positions[author] = next(iter(predictions.values()))
        if count and not columns.has_short_form():
            columns.references = self.references.take(self.sizes.uvarint())
            columns.values = self.values.take(self.sizes.uvarint())
            columns.container_table = self.tables.take(self.sizes.uvarint())
            columns.block_table = [self._link() for _ in range(self.sizes.uvarint())]
        return columns.to_bytes()
