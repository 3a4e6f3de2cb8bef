package dev.pleach.docdb.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.DocumentArbitraries;
import java.math.BigInteger;
import java.util.Arrays;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that the keys of {@link OrderedKey} sort in the same order as the values that they encode.
 */
class OrderedKeyProperties {
  private static final BigInteger TWO_TO_THE_64 = BigInteger.TWO.pow(64);

  /** Provides values that are close to each other, where ordering mistakes are most likely. */
  @Provide
  Arbitrary<Value> values() {
    Arbitrary<Value> integers =
        Arbitraries.bigIntegers()
            .between(TWO_TO_THE_64.negate(), TWO_TO_THE_64.subtract(BigInteger.ONE))
            .map(Value.Int::new);
    Arbitrary<Value> nearPowers =
        Arbitraries.integers()
            .between(50, 63)
            .flatMap(
                power ->
                    Arbitraries.longs()
                        .between(-3, 3)
                        .map(
                            offset ->
                                new Value.Int(
                                    BigInteger.TWO.pow(power).add(BigInteger.valueOf(offset)))));
    Arbitrary<Value> floats = Arbitraries.doubles().map(Value::of);
    Arbitrary<Value> nearFloats =
        Arbitraries.integers().between(50, 63).map(power -> Value.of(Math.scalb(1.0, power)));
    Arbitrary<Value> texts =
        Arbitraries.strings()
            .withChars('\0', '\1', '\2', 'a', '\uFFFD', '\uD7FF')
            .ofMaxLength(4)
            .map(Value::of);
    Arbitrary<Value> longTexts =
        Arbitraries.of("", "\0", "a", "\uFFFD").map(end -> Value.of("x".repeat(199) + end + end));
    Arbitrary<Value> bytes = Arbitraries.bytes().array(byte[].class).ofMaxSize(3).map(Value::of);
    return Arbitraries.oneOf(
        integers,
        nearPowers,
        floats,
        nearFloats,
        texts,
        longTexts,
        bytes,
        DocumentArbitraries.values(2));
  }

  private static int sign(byte[] left, byte[] right) {
    return Integer.signum(Arrays.compareUnsigned(left, right));
  }

  @Property(tries = 20_000)
  void parts_anyValues_sortLikeTheValues(
      @ForAll("values") Value left, @ForAll("values") Value right) {
    byte[] leftPart = OrderedKey.of(left);
    byte[] rightPart = OrderedKey.of(right);
    int order = Integer.signum(DocumentOrder.INSTANCE.compare(left, right));
    if (OrderedKey.isTruncated(leftPart) && Arrays.equals(leftPart, rightPart)) {
      return; // Equal truncated parts do not determine the order.
    }
    assertThat(sign(leftPart, rightPart)).isEqualTo(order);
  }

  @Property(tries = 5_000)
  void parts_concatenated_sortByFirstDifferingPart(
      @ForAll("values") Value left,
      @ForAll("values") Value right,
      @ForAll("values") Value next,
      @ForAll("values") Value other) {
    byte[] leftPart = OrderedKey.of(left);
    byte[] rightPart = OrderedKey.of(right);
    if (!OrderedKey.isTruncated(leftPart) && !OrderedKey.isTruncated(rightPart)) {
      byte[] leftKey = OrderedKey.join(leftPart, OrderedKey.of(next));
      byte[] rightKey = OrderedKey.join(rightPart, OrderedKey.of(other));
      int first = sign(leftPart, rightPart);
      int second = sign(OrderedKey.of(next), OrderedKey.of(other));
      assertThat(sign(leftKey, rightKey)).isEqualTo(first != 0 ? first : second);
      assertThat(OrderedKey.endOfParts(leftKey, 0, 1)).isEqualTo(leftPart.length);
    }
  }
}
