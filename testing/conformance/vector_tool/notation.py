"""Builds blocks from the notation that docs/spec/conformance.md describes."""

import hashlib
import json
from dataclasses import dataclass
from typing import Any

from pleach_reader import ed25519, ops
from pleach_reader.binary import sha256
from pleach_reader.block import CID_PREFIX, Block, document_id, height_and_lamport
from pleach_reader.cbor import Link
from pleach_reader.dag_json import from_notation
from pleach_reader.ops import Kind, OpId, Run, Step, Type
from pleach_reader.payload import Columns, to_columns

SCOPE = sha256(b"scope of the vectors")
ID_HASH = sha256(b"id of the vectors")
DOCUMENT = document_id(SCOPE, Type.MAP, ID_HASH)
FIRST_TIME = 100


class Author:
    """A key that is derived from a name. The signing code is suitable only for test data."""

    def __init__(self, name: str) -> None:
        expanded = hashlib.sha512(sha256(name.encode())).digest()
        self._scalar = int.from_bytes(expanded[:32], "little") & 2**254 - 8 | 2**254
        self._prefix = expanded[32:]
        self.key = ed25519.encode(ed25519.multiply(self._scalar, ed25519.BASE))

    def sign(self, message: bytes) -> bytes:
        nonce = ed25519.hash_to_scalar(self._prefix + message)
        r = ed25519.encode(ed25519.multiply(nonce, ed25519.BASE))
        s = nonce + ed25519.hash_to_scalar(r + self.key + message) * self._scalar
        return r + (s % ed25519.ORDER).to_bytes(32, "little")


# The keys ascend in this order, so that the vectors can state which author wins a tie.
AUTHORS = dict(
    zip(("ann", "bob", "cat"), sorted(map(Author, "123"), key=lambda a: a.key), strict=True)
)


@dataclass
class Entry:
    """A block, and the columns of its payload unless the payload is given as bytes."""

    block: Block
    columns: Columns | None


def parse_blocks(lines: list[str], is_verbatim: bool) -> list[Entry]:
    entries: list[Entry] = []
    for line in lines:
        header, _, body = line.partition(" | ")
        name, *numbers = header.split()
        blocks = [entry.block for entry in entries]
        linked = [blocks[int(number)] for number in numbers]
        if body.startswith("bytes "):
            _, count, digits = body.split()
            entries.append(Entry(new_block(name, linked, int(count), bytes.fromhex(digits)), None))
            continue
        runs = [_parse_run(text, blocks) for text in body.split("; ") if text]
        if runs and not is_verbatim:
            # These ops come last, so that the other ops have the numbers that the notation shows.
            end = len(runs) - (runs[-1] == Run(Kind.CLEAR))
            time = Run(Kind.TIME, values=(FIRST_TIME + len(blocks),))
            runs[end:end] = [time] if linked else [Run(Kind.RULES), time]
        columns = to_columns(runs)
        count_of_ops = sum(ops.op_count(run.kind, run.length) for run in runs)
        entries.append(Entry(new_block(name, linked, count_of_ops, columns.to_bytes()), columns))
    return entries


def new_block(name: str, linked: list[Block], op_count: int, payload: bytes) -> Block:
    """Returns a block whose back link is the linked block of the same author, if there is one."""
    author = AUTHORS[name].key
    back = next((block for block in linked if block.author == author), None)
    height, lamport = height_and_lamport(linked)
    return Block(
        author=author,
        back=back.digest if back else None,
        member_heads=(),
        document=DOCUMENT,
        height=height,
        lamport=lamport,
        op_count=op_count,
        payload=payload,
        parents=tuple(sorted(block.digest for block in linked if block is not back)),
        seq=back.seq + 1 if back else 1,
        payload_type=0,
    )


def _parse_run(text: str, blocks: list[Block]) -> Run:
    def op_id(name: str) -> OpId:
        block, number = map(int, name.removeprefix("@").split("."))
        return OpId(blocks[block].digest if block < len(blocks) else b"", number)

    def step(name: str) -> Step:
        key, container_type = name.split(":")
        number = int(container_type) if container_type.isdigit() else Type[container_type.upper()]
        return Step(op_id(key) if key.startswith("@") else key, number)

    name, address, *rest = text.split(" ", 2)
    kind = int(name, 16) if name.startswith("0x") else Kind[name.upper()]
    path = tuple(step(name) for name in address.split("/") if name)
    arguments: list[Any] = json.loads(f"[{''.join(rest)}]", object_hook=from_notation)
    position = arguments.pop(0) if kind & ops.HAS_POSITION else 0
    if kind == Kind.SKIP:
        return Run(kind, path, values=([Link(CID_PREFIX + blocks[i].digest) for i in arguments],))
    if kind & ops.HAS_REFERENCE:
        return Run(kind, path, references=tuple(map(op_id, arguments)))
    if kind & ops.HAS_TEXT:
        return Run(kind, path, position, len(arguments[0]), text=arguments[0])
    if ops.is_run(kind) and kind & ops.HAS_VALUE:
        return Run(kind, path, position, len(arguments), values=tuple(arguments))
    length = arguments.pop(0) if kind & ops.HAS_LENGTH else 1
    return Run(kind, path, position, length, values=tuple(arguments))
