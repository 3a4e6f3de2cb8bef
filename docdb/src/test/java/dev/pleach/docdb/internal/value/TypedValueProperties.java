package dev.pleach.docdb.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.DecimalCodec;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DocumentArbitraries;
import java.math.BigDecimal;
import java.math.BigInteger;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests the round trip and the order of decimals, and that {@link DocumentOrder} is a total order.
 */
class TypedValueProperties {
  private static final BigInteger DIGITS_END = BigInteger.TEN.pow(DecimalCodec.DIGITS_MAX);

  @Provide
  Arbitrary<BigDecimal> decimals() {
    Arbitrary<BigInteger> digits =
        Arbitraries.oneOf(
            Arbitraries.integers().between(-20, 20).map(BigInteger::valueOf),
            Arbitraries.bigIntegers()
                .between(
                    DIGITS_END.negate().add(BigInteger.ONE), DIGITS_END.subtract(BigInteger.ONE)));
    Arbitrary<Integer> scales =
        Arbitraries.oneOf(
            Arbitraries.integers().between(-3, 20),
            Arbitraries.integers().between(DecimalCodec.SCALE_MIN, DecimalCodec.SCALE_MAX));
    return Combinators.combine(digits, scales).as(BigDecimal::new);
  }

  @Provide
  Arbitrary<Value> values() {
    return DocumentArbitraries.values(2);
  }

  @Property
  void decimal_roundTrip_preservesAllDigits(@ForAll("decimals") BigDecimal decimal) {
    Document document = Document.of("x", decimal);
    assertThat(document.decimal("x")).hasValue(decimal);
    assertThat(Document.parse(document.toJson())).isEqualTo(document);
  }

  /**
   * Checks that both orders compare decimals numerically: the order that merges bounds, and the
   * order that filters use.
   */
  @Property
  void twoDecimals_areOrderedByNumericValue(
      @ForAll("decimals") BigDecimal left, @ForAll("decimals") BigDecimal right) {
    Value one = TypedValue.decimal(left);
    Value other = TypedValue.decimal(right);
    int expected = left.compareTo(right);
    assertThat(Integer.signum(DocumentOrder.INSTANCE.compare(one, other))).isEqualTo(expected);
    if (expected != 0) {
      assertThat(Integer.signum(ValueOrder.INSTANCE.compare(one, other))).isEqualTo(expected);
    }
  }

  @Property
  void order_isTotal(
      @ForAll("values") Value a, @ForAll("values") Value b, @ForAll("values") Value c) {
    DocumentOrder order = DocumentOrder.INSTANCE;
    assertThat(Integer.signum(order.compare(a, b))).isEqualTo(-Integer.signum(order.compare(b, a)));
    if (order.compare(a, b) <= 0 && order.compare(b, c) <= 0) {
      assertThat(order.compare(a, c)).isNotPositive();
    }
    if (a.equals(b)) {
      assertThat(order.compare(a, b)).isZero();
    }
    if (order.compare(a, b) == 0) {
      assertThat(order.compare(a, c)).isEqualTo(order.compare(b, c));
    }
  }
}
