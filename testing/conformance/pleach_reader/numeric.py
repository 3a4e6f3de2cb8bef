"""Converts between values and exact numbers (data.md, and documents.md, "Typed values")."""

import decimal
from collections.abc import Iterable
from decimal import Decimal
from typing import TypeGuard

from .cbor import Value, is_integer

EXACT = decimal.Context(prec=decimal.MAX_PREC, Emin=decimal.MIN_EMIN, Emax=decimal.MAX_EMAX)
DIGITS = 34
HALF = 10**17


def is_number(value: Value) -> TypeGuard[int | float]:
    return is_integer(value) or isinstance(value, float)


def exact_sum(terms: Iterable[Decimal]) -> Decimal:
    total, *others = terms
    for term in others:
        total = EXACT.add(total, term)
    return total if total else total.copy_abs()


def canonical_number(number: Decimal) -> Value:
    if number == number.to_integral_value() and -(2**63) <= number < 2**63:
        return int(number)
    return str(EXACT.normalize(number))


def decode_decimal(value: Value) -> Decimal | None:
    """Returns the number of a typed decimal, or None for any other value."""
    match value:
        case {"$decimal": [int(sign), int(point), int(high), int(low), int(scale)]}:
            digits = f"{abs(high) * HALF + abs(low):0{DIGITS}}"
            count = max(1, min(DIGITS, sign * point + scale))
            number = Decimal((int(sign < 0), tuple(map(int, digits[:count])), -scale))
            return number if encode_decimal(number) == value else None
    return None


def encode_decimal(number: Decimal) -> Value:
    """Returns a typed decimal, which is rounded to 34 digits."""
    rounded = decimal.Context(prec=DIGITS, rounding=decimal.ROUND_HALF_EVEN).plus(number)
    _, digits, exponent = rounded.as_tuple()
    sign, scale = int(rounded.compare(0)), -int(exponent)
    high, low = divmod(int("".join(map(str, digits)).ljust(DIGITS, "0")), HALF)
    return {"$decimal": [sign, sign * (len(digits) - scale), sign * high, sign * low, scale]}


def to_decimal(value: Value) -> Decimal | None:
    """Returns the term that a base contributes to a decimal sum, or None if there is no base."""
    if isinstance(value, float):
        return Decimal(f"{value:.14e}")
    return Decimal(value) if is_integer(value) else decode_decimal(value)
