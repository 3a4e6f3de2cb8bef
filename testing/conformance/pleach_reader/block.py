"""Encodes and hashes blocks (blocks.md)."""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property

from . import cbor
from .binary import require, sha256
from .cbor import Link, Value

CID_PREFIX = bytes.fromhex("01711220")
LINKS_MAX = 16


@dataclass(frozen=True)
class Block:
    """A block whose links are digests."""

    author: bytes
    back: bytes | None
    member_heads: tuple[bytes, ...]
    document: bytes
    height: int
    lamport: int
    op_count: int
    payload: bytes
    parents: tuple[bytes, ...]
    seq: int
    payload_type: int

    @cached_property
    def digest(self) -> bytes:
        fields: dict[str, Value] = {
            "a": self.author,
            "b": Link(CID_PREFIX + self.back) if self.back else None,
            "c": [Link(CID_PREFIX + digest) for digest in self.member_heads],
            "d": self.document,
            "h": self.height,
            "l": self.lamport,
            "n": self.op_count,
            "o": self.payload,
            "p": [Link(CID_PREFIX + digest) for digest in self.parents],
            "s": self.seq,
            "t": self.payload_type,
            "v": 1,
        }
        return sha256(cbor.encode(fields))

    @property
    def cid(self) -> bytes:
        return CID_PREFIX + self.digest

    @property
    def signed_bytes(self) -> bytes:
        return b"blk1" + self.cid

    @property
    def links(self) -> tuple[bytes, ...]:
        return (*self.parents, self.back) if self.back else self.parents

    def validate_bounds(self) -> None:
        for links in (self.parents, self.member_heads):
            require(len(links) <= LINKS_MAX, "a block has too many links")
            require(list(links) == sorted(set(links)), "links are not sorted, or are repeated")
        require(self.back not in self.parents, "the parents include the back link")
        require(1 <= self.seq < 2**32, "a sequence number is out of range")
        require(self.op_count <= 65_535, "a block has too many ops")
        require(len(self.payload) <= 262_144, "a payload is too long")

    def validate_structure(self, known: dict[bytes, Block]) -> None:
        require(all(link in known for link in self.links), "a linked block is missing")
        if self.back:
            back = known[self.back]
            require(back.author == self.author, "the back link has another author")
            require(back.seq == self.seq - 1, "the back link has the wrong sequence number")
        height, lamport = height_and_lamport(known[link] for link in self.links)
        require(self.height == height, "a height is wrong")
        require(self.lamport == lamport, "a Lamport number is wrong")


def height_and_lamport(linked: Iterable[Block]) -> tuple[int, int]:
    """Returns the fields h and l of a block with the given links."""
    height = lamport = 1
    for block in linked:
        height = max(height, block.height + 1)
        lamport = max(lamport, block.lamport + block.op_count)
    return height, lamport


def document_id(scope: bytes, root_type: int, id_hash: bytes) -> bytes:
    return sha256(b"doc1" + scope + bytes([root_type]) + id_hash)
