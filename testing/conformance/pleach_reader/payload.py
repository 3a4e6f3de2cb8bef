"""Decodes and encodes payloads of type 0 (data.md, "Payload encoding")."""

from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import groupby

from . import cbor
from .binary import FormatError, Input, require, sized, unzigzag, utf8, uvarint, zigzag
from .cbor import Value
from .ops import (
    HAS_LENGTH,
    HAS_POSITION,
    HAS_REFERENCE,
    HAS_TEXT,
    HAS_VALUE,
    WIDE,
    Key,
    Kind,
    OpId,
    Path,
    Run,
    Step,
    is_run,
    op_count,
)

OPS_MAX = 65_535
POSITION_MAX = 2**31 - 1
NESTING_MAX = 64
DEPTH_MAX = 64
SHORT_FORMS: list[int] = [Kind.INSERT_TEXT, Kind.DELETE, Kind.DELETE_BACKWARD]


@dataclass
class Columns:
    """The nine columns of a payload, without run-length encoding."""

    kinds: list[int] = field(default_factory=list)
    containers: list[int] = field(default_factory=list)
    deltas: list[int] = field(default_factory=list)
    lengths: list[int] = field(default_factory=list)
    references: bytes = b""
    values: bytes = b""
    text: bytes = b""
    container_table: bytes = b""
    block_table: list[bytes] = field(default_factory=list)

    def has_short_form(self) -> bool:
        return self.containers == [0] and self.kinds[0] in SHORT_FORMS

    def to_bytes(self) -> bytes:
        if not self.kinds:
            return b""
        if self.has_short_form():
            require(self.deltas[0] >= 0, "a position is negative")
            form = SHORT_FORMS.index(self.kinds[0]) + 1
            return bytes([form]) + uvarint(self.deltas[0]) + self.text
        columns = [
            _encode_rle([bytes([kind]) for kind in self.kinds]),
            _encode_rle([uvarint(row) for row in self.containers]),
            _encode_rle([uvarint(zigzag(delta)) for delta in self.deltas]),
            _encode_rle([uvarint(length) for length in self.lengths]),
            self.references,
            self.values,
            self.text,
            self.container_table,
            b"".join(self.block_table),
        ]
        while not columns[-1]:
            columns.pop()
        return b"\0" + uvarint(len(self.kinds)) + b"".join(map(sized, columns))


def predict(kind: int, position: int, length: int) -> int:
    """Returns the predicted position of the container's next run."""
    if is_run(kind) and not kind & (HAS_VALUE | HAS_TEXT):
        return max(0, position - length + 1) if kind & 3 == 1 else position
    return position + length


def decode(payload: bytes, ops: int) -> list[Run]:
    """Returns the runs of a payload, or an empty list if the payload has no effect."""
    try:
        runs = _decode_runs(Input(payload), ops)
        valid = sum(op_count(run.kind, run.length) for run in runs) == ops
        valid = valid and all(map(_is_within_limits, runs))
        return runs if valid and to_columns(runs).to_bytes() == payload else []
    except FormatError:
        return []


def to_columns(runs: list[Run]) -> Columns:
    columns = Columns()
    rows: dict[Path, int] = {(): 0}
    predictions: dict[Path, int] = {}

    def block_row(digest: bytes) -> int:
        if digest and digest not in columns.block_table:
            columns.block_table.append(digest)
        return columns.block_table.index(digest) + 1 if digest else 0

    def container_row(path: Path) -> int:
        if path not in rows:
            parent = container_row(path[:-1])
            key, container_type = path[-1]
            if isinstance(key, OpId):
                key = cbor.encode([block_row(key.digest), key.number])
            elif isinstance(key, str):
                key = cbor.encode(key)
            columns.container_table += uvarint(parent) + key + uvarint(container_type)
            rows[path] = len(rows)
        return rows[path]

    for run in runs:
        columns.kinds.append(run.kind)
        columns.containers.append(container_row(run.path))
        if run.kind & HAS_POSITION:
            columns.deltas.append(run.position - predictions.get(run.path, 0))
            predictions[run.path] = predict(run.kind, run.position, run.length)
        if run.kind & HAS_LENGTH:
            columns.lengths.append(run.length)
        for digest, number in run.references:
            columns.references += uvarint(block_row(digest)) + uvarint(number)
        columns.values += b"".join(map(cbor.encode, run.values))
        columns.text += run.text.encode()
    return columns


def _decode_runs(source: Input, ops: int) -> list[Run]:
    if not source.has_more():
        return []
    form = source.byte()
    if form == 0:
        return _decode_columns(source, ops)
    require(form <= len(SHORT_FORMS), "the form is unknown")
    kind, position = SHORT_FORMS[form - 1], source.uvarint()
    text = utf8(source.rest()) if kind & HAS_TEXT else ""
    return [Run(kind, (), position, len(text) if kind & HAS_TEXT else ops, text=text)]


def _decode_columns(source: Input, ops: int) -> list[Run]:
    count = source.uvarint()
    require(count <= ops, "there are more runs than ops")
    columns = [Input(source.sized() if source.has_more() else b"") for _ in range(9)]
    kinds = _decode_rle(columns[0], Input.byte, count)
    containers, deltas, lengths = (_decode_rle(c, Input.uvarint, count) for c in columns[1:4])
    references, values, text, container_table, block_table = columns[4:]
    digests = [b""]
    while block_table.has_more():
        digests.append(block_table.take(32))

    def op_id(row: int, number: int) -> OpId:
        require(0 <= row < len(digests) and 0 <= number < OPS_MAX, "a reference is out of range")
        return OpId(digests[row], number)

    paths = _decode_paths(container_table, op_id)
    predictions: dict[Path, int] = {}
    runs = []
    for _ in range(count):
        kind, row = kinds(), containers()
        require(row < len(paths), "a container is missing")
        path, position = paths[row], 0
        length = lengths() if kind & HAS_LENGTH else 1
        if kind & HAS_POSITION:
            position = predictions.get(path, 0) + unzigzag(deltas())
            predictions[path] = predict(kind, position, length)
        reference_count = (2 if kind & WIDE else 1) if kind & HAS_REFERENCE else 0
        value_count = op_count(kind, length) if kind & HAS_VALUE else 0
        ids = [op_id(references.uvarint(), references.uvarint()) for _ in range(reference_count)]
        items = [cbor.read(values, NESTING_MAX) for _ in range(value_count)]
        characters = utf8(text.characters(length)) if kind & HAS_TEXT else ""
        runs.append(Run(kind, path, position, length, tuple(ids), tuple(items), characters))
    return runs


def _decode_paths(table: Input, op_id: Callable[[int, int], OpId]) -> list[Path]:
    paths: list[Path] = [()]
    while table.has_more():
        parent, item, container_type = table.uvarint(), cbor.read(table), table.uvarint()
        require(parent < len(paths) and len(paths[parent]) < DEPTH_MAX, "a parent is invalid")
        require(container_type <= 255, "a container type is out of range")
        key: Key
        match item:
            case str():
                key = item
            case [int(row), int(number)]:
                key = op_id(row, number)
            case list() | dict():
                raise FormatError("a key is neither a scalar nor an op id")
            case _:
                require(_fits_int64(item), "a key is out of range")
                key = cbor.encode(item)
        paths.append((*paths[parent], Step(key, container_type)))
    return paths


def _is_within_limits(run: Run) -> bool:
    in_range = 0 <= run.position <= POSITION_MAX and 1 <= run.length <= POSITION_MAX
    return in_range and all(map(_fits_int64, run.values))


def _fits_int64(value: Value) -> bool:
    if isinstance(value, list | dict):
        return all(map(_fits_int64, value.values() if isinstance(value, dict) else value))
    return not isinstance(value, int) or -(2**63) <= value < 2**63


def _decode_rle(source: Input, read: Callable[[Input], int], limit: int) -> Callable[[], int]:
    """Returns a function that returns the next entry of the column."""
    entries: list[int] = []
    while source.has_more():
        count, is_repeat = divmod(source.uvarint(), 2)
        require(len(entries) + count <= limit, "a column has more entries than runs")
        entries += [read(source)] * count if is_repeat else [read(source) for _ in range(count)]
    entries.reverse()

    def next_entry() -> int:
        require(entries, "a column has too few entries")
        return entries.pop()

    return next_entry


def _encode_rle(entries: list[bytes]) -> bytes:
    groups = [list(equal) for _, equal in groupby(entries)]
    result = b""
    for is_repeat, adjacent in groupby(groups, key=lambda group: len(group) >= 3):
        if is_repeat:
            result += b"".join(uvarint(len(group) << 1 | 1) + group[0] for group in adjacent)
        else:
            literals = [entry for group in adjacent for entry in group]
            result += uvarint(len(literals) << 1) + b"".join(literals)
    return result
