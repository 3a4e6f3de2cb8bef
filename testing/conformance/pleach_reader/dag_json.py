"""Converts values to and from DAG-JSON, which is JSON with a notation for bytes and links."""

import base64
import json

from .cbor import Link, Value


def dumps(value: Value) -> str:
    return json.dumps(value, default=_notation)


def _notation(value: bytes | Link) -> object:
    if isinstance(value, Link):
        return {"/": "b" + base64.b32encode(value.cid).decode().lower().rstrip("=")}
    return {"/": {"bytes": base64.b64encode(value).decode().rstrip("=")}}


def from_notation(entries: dict[str, Value]) -> Value:
    """Converts a JSON object. Pass this function to json.loads as the object hook."""
    match entries:
        case {"/": str(text)}:
            return Link(base64.b32decode(text[1:].upper() + "=" * (-len(text[1:]) % 8)))
        case {"/": {"bytes": str(text)}}:
            return base64.b64decode(text + "=" * (-len(text) % 4))
    return entries
