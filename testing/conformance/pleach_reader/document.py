"""Merges a whole document. The function read_document is the entry point of the package."""

from dataclasses import dataclass

from . import decimals, files, registers, texts
from .cbor import Value
from .content import Content, Slot
from .history import History, Op
from .lists import read_list
from .maps import read_fields, read_map
from .ops import Path, Step, Type
from .trees import read_tree
from .version import Version


@dataclass
class Document:
    value: Value
    # The canonical state, before its encoding as DAG-CBOR.
    state: Value
    # For each top-level field with a conflict: the visible value, followed by the conflicts.
    conflicts: dict[str, Value]
    # For each top-level field with marks: the spans of the visible text.
    spans: dict[str, Value]


def read_document(file: bytes) -> Document:
    """Verifies and merges a file. Raises a FormatError if the file must be refused."""
    version = Version.current(History(files.read_blocks(file)))
    root = read_map(version, (), read_slot)
    if root is None:
        return Document({}, [False, [Type.MAP, {}]], {}, {})
    document = Document(root.values[0], [True, root.state], {}, {})
    for key, slot in read_fields(version, (), read_slot).items():
        values = [value for content in slot for value in content.values]
        if len(values) > 1:
            document.conflicts[key] = values
        if slot[0].spans:
            document.spans[key] = slot[0].spans
    return document


def read_slot(version: Version, parent: Path, child: str | Op) -> Slot:
    """Merges the containers under a key of a map, or in the element that an op has inserted."""
    element, key = (child, child.id) if isinstance(child, Op) else (None, child)
    if element:
        version = version.restricted_to(lambda op: _can_address(op, parent, element))

    def path(container_type: Type) -> Path:
        return (*parent, Step(key, container_type))

    writes = registers.register_writes(version, path(Type.REGISTER), element)
    candidates = {
        Type.MAP: read_map(version, path(Type.MAP), read_slot),
        Type.LIST: read_list(version, path(Type.LIST), read_slot),
        Type.TEXT: texts.read_text(version, path(Type.TEXT)),
        Type.REGISTER: registers.register_content(writes, version.makes(path(Type.REGISTER))),
        Type.NUMBER: registers.read_number(version, path(Type.NUMBER)),
        Type.COUNTER: registers.read_counter(version, path(Type.COUNTER)),
        Type.SET: registers.read_set(version, path(Type.SET)),
        Type.TREE: read_tree(version, path(Type.TREE), read_slot),
    }
    contents: dict[int, Content] = {t: content for t, content in candidates.items() if content}
    if text := contents.pop(Type.TEXT, None):
        others = list(contents.values())
        contents[Type.TEXT] = texts.as_replaced(version, path(Type.TEXT), others) or text
    slot = decimals.Increments(version, path(Type.DECIMAL_INCREMENTS)).apply(contents, writes)
    return sorted(slot, key=Content.sort_key, reverse=True)


def _can_address(op: Op, list_path: Path, element: Op) -> bool:
    """An op on a child of an element has no effect unless the insertion is in the op's past."""
    is_on_child = len(op.path) > len(list_path) and op.path[: len(list_path)] == list_path
    return not is_on_child or op.dominates(element)
