"""Applies decimal increments to the other containers of a slot (data.md, "Decimal increments")."""

from decimal import Decimal

from .cbor import Value
from .content import Content, Rank
from .history import Op, latest
from .numeric import EXACT, decode_decimal, encode_decimal, exact_sum, to_decimal
from .ops import Path, Step, Type
from .registers import Write, displayed, evaluate, number_adds, number_writes, register_content
from .version import Version, clears_of


class Increments:
    """The live adds of a slot's decimal increments, and of the slot's number."""

    def __init__(self, version: Version, path: Path) -> None:
        number = (*path[:-1], Step(path[-1].key, Type.NUMBER))
        self._adds = [add for add in version.adds(path) if _is_decimal(add.value)]
        self._makes = version.makes(path)
        self._number_adds = number_adds(version, number)
        self._number_sets = number_writes(version, number)
        clears = clears_of(version.history, path)
        self._ineffective = [clear for clear in clears if not version.takes_effect(clear, path)]

    def apply(self, contents: dict[int, Content], register: list[Write]) -> list[Content]:
        """Returns the containers of the slot, in any order."""
        contents = dict(contents)
        number = contents.pop(Type.NUMBER, None)
        bases = [write for write in register if self._is_base(write)]
        of_number = self._number(number) if number and self._number_sets else None
        if not bases:
            result = [of_number] if of_number else self._without_base(number, contents)
            return [*contents.values(), *filter(None, result)]
        del contents[Type.REGISTER]
        of_register = self._register(bases)
        if of_register and of_number:
            # Both containers can have the same increments, so only their bases rank them.
            of_register.latest = latest(base.op for base in bases)
            of_number.latest = latest(base.op for base in self._number_sets)
        others = [write for write in register if write.op not in (base.op for base in bases)]
        result = [of_register, of_number, register_content(others, [])]
        return [*contents.values(), *filter(None, result)]

    def _is_base(self, write: Write) -> bool:
        if _is_decimal(write.value) and write.op.commit.has_current_rules:
            return True
        return to_decimal(write.value) is not None and bool(self._counting(write.op))

    def _counting(self, base: Op) -> list[Op]:
        seen = [clear for clear in self._ineffective if base.dominates(clear)]
        return [add for add in self._adds if not any(clear.dominates(add) for clear in seen)]

    def _later(self, base: Op) -> list[Op]:
        return [add for add in self._number_adds if not base.dominates(add)]

    def _total(self, base: Write) -> Decimal:
        later = displayed([add.value for add in self._later(base.op)])
        return EXACT.add(_sum(base.value, self._counting(base.op)), _sum(later, []))

    def _register(self, bases: list[Write]) -> Content | None:
        adds = [add for base in bases for add in self._counting(base.op) + self._later(base.op)]
        if not adds:
            return register_content(bases, [])
        results = evaluate(bases, self._total)
        values = [encode_decimal(self._total(base)) for base in results]
        state = _state(Type.REGISTER, results[0].value, self._counting(results[0].op), values)
        return Content(latest([base.op for base in bases] + adds), state, values)

    def _number(self, number: Content) -> Content:
        adds = [add for base in self._number_sets for add in self._counting(base.op)]
        if not adds:
            return number
        results = evaluate(self._number_sets, self._total)
        own = [displayed([r.value, *(add.value for add in self._later(r.op))]) for r in results]
        terms = [self._counting(result.op) for result in results]
        values = [encode_decimal(_sum(v, t)) if t else v for v, t in zip(own, terms, strict=True)]
        state = _state(Type.NUMBER, own[0], terms[0], values)
        return Content(latest([number.latest, *adds]), state, values)

    def _without_base(
        self, number: Content | None, contents: dict[int, Content]
    ) -> list[Content | None]:
        """Adds the increments to the counter and to the number, or returns their own sum."""
        first = max(contents.values(), key=Content.sort_key, default=None)
        adds = self._counting(first.latest) if first else self._adds
        if not adds and (first or number or not self._makes):
            return [number]
        result: list[Content | None] = []
        counter = contents.pop(Type.COUNTER, None)
        if counter:
            values = [encode_decimal(_sum(counter.values[0], adds))]
            state = _state(Type.COUNTER, counter.values[0], adds, values)
            result.append(Content(counter.latest, state, values))
        if number or not counter:
            own = number.values[0] if number else None
            values = [encode_decimal(_sum(own, adds))]
            state = _state(Type.NUMBER, own, adds, values)
            op = latest(adds + self._makes)
            result.append(Content(op, state, values, rank=Rank.DECIMAL_ADDS_ONLY))
        return result


def _is_decimal(value: Value) -> bool:
    return decode_decimal(value) is not None


def _sum(base: Value, adds: list[Op]) -> Decimal:
    terms = map(to_decimal, [base, *(add.value for add in adds)])
    return exact_sum([term for term in terms if term is not None] or [Decimal(0)])


def _state(base_type: int, own: Value, adds: list[Op], values: list[Value]) -> list[Value]:
    return [Type.DECIMAL_INCREMENTS, [base_type, own, str(_sum(own, adds)), values]]
