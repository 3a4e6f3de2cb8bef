"""Reads and writes the integers and byte strings that all formats share."""

import hashlib


class FormatError(Exception):
    """The input violates the specification."""


def require(condition: object, message: str) -> None:
    """Raises a FormatError unless the condition is true."""
    if not condition:
        raise FormatError(message)


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def uvarint(number: int) -> bytes:
    result = bytearray()
    while number > 0x7F:
        result.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes(result) + bytes([number])


def sized(data: bytes) -> bytes:
    return uvarint(len(data)) + data


def zigzag(number: int) -> int:
    return number << 1 ^ number >> 63


def unzigzag(number: int) -> int:
    return number >> 1 ^ -(number & 1)


def utf8(data: bytes) -> str:
    try:
        return data.decode()
    except UnicodeDecodeError as error:
        raise FormatError("a text is not well-formed UTF-8") from error


class Input:
    """A cursor over bytes. Each method raises a FormatError if the bytes end too early."""

    def __init__(self, data: bytes) -> None:
        self.data = data
        self.offset = 0

    def has_more(self) -> bool:
        return self.offset < len(self.data)

    def take(self, count: int) -> bytes:
        require(0 <= count <= len(self.data) - self.offset, "the input ends too early")
        self.offset += count
        return self.data[self.offset - count : self.offset]

    def rest(self) -> bytes:
        return self.take(len(self.data) - self.offset)

    def byte(self) -> int:
        return self.take(1)[0]

    def uint32(self) -> int:
        return int.from_bytes(self.take(4), "big")

    def uvarint(self) -> int:
        number = 0
        for shift in range(0, 63, 7):
            byte = self.byte()
            number |= (byte & 0x7F) << shift
            if byte < 0x80:
                require(byte or not shift, "a uvarint is not minimal")
                return number
        raise FormatError("a uvarint has more than 9 bytes")

    def sized(self) -> bytes:
        return self.take(self.uvarint())

    def characters(self, count: int) -> bytes:
        """Takes UTF-8 characters. The first byte of each character determines its length."""
        start = self.offset
        for _ in range(count):
            first = self.byte()
            self.take((first >= 0xC0) + (first >= 0xE0) + (first >= 0xF0))
        return self.data[start : self.offset]
