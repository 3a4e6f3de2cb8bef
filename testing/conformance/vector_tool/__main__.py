"""Checks the reader against the conformance vectors, or writes the files of the vectors."""

import argparse
import base64
import json
import sys
from pathlib import Path
from typing import Any

from pleach_reader import cbor, dag_json, files
from pleach_reader.binary import FormatError
from pleach_reader.document import read_document

from .encodings import INVALID, VALID
from .notation import parse_blocks

FOLDER = Path(__file__).parent.parent / "vectors"
Vector = dict[str, Any]


def encode(vector: Vector) -> bytes:
    encodings = INVALID if vector.get("refused") else VALID
    entries = parse_blocks(vector["blocks"], vector.get("verbatim", False))
    return encodings[vector.get("encoding", "plain")](entries)


def check(vector: Vector) -> str | None:
    """Returns the reason why the vector fails, or None."""
    file = base64.b64decode(vector["file"])
    try:
        document = read_document(file)
    except FormatError as error:
        return None if vector.get("refused") else f"the file was refused: {error}"
    if vector.get("refused"):
        return "the file was accepted"
    # The blocks are compared instead of the bytes, which depend on the version of zlib.
    if files.read_blocks(file) != files.read_blocks(encode(vector)):
        return "the file does not match its blocks; run python3 -m vector_tool write"
    for name in ("value", "conflicts", "spans", "state"):
        if name == "state" and name not in vector:
            continue
        actual, expected = getattr(document, name), vector.get(name, {})
        if cbor.encode(actual) != cbor.encode(expected):
            return f"{name}: {dag_json.dumps(actual)} instead of {dag_json.dumps(expected)}"
    return None


def to_json(vectors: list[Vector]) -> str:
    """Prints each field and each block on one line."""

    def field(name: str, value: Any) -> str:
        if name == "blocks":
            lines = ",\n".join(f"      {json.dumps(line)}" for line in value)
            return f'    "blocks": [\n{lines}\n    ]'
        return f'    "{name}": {dag_json.dumps(value)}'

    objects = (",\n".join(field(*entry) for entry in vector.items()) for vector in vectors)
    return "[\n" + ",\n".join(f"  {{\n{fields}\n  }}" for fields in objects) + "\n]\n"


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m vector_tool", description=__doc__)
    parser.add_argument("command", choices=["check", "write"])
    command = parser.parse_args().command
    count = failures = 0
    for path in sorted(FOLDER.glob("*.json")):
        vectors = json.loads(path.read_text("utf-8"), object_hook=dag_json.from_notation)
        if command == "write":
            for vector in vectors:
                vector["file"] = base64.b64encode(encode(vector)).decode()
            path.write_text(to_json(vectors), "utf-8", newline="\n")
        for vector in vectors:
            count += 1
            if reason := check(vector):
                failures += 1
                print(f"{path.name}, {vector['name']}: {reason}")
    print(f"{count - failures} of {count} vectors passed.")
    return 1 if failures or not count else 0


if __name__ == "__main__":
    sys.exit(main())
