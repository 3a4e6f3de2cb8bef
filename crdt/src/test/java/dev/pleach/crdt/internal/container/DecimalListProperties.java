package dev.pleach.crdt.internal.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class DecimalListProperties {
  @Provide
  Arbitrary<List<BigDecimal>> decimals() {
    return Combinators.combine(
            Arbitraries.longs(),
            Arbitraries.integers().between(0, 63),
            Arbitraries.integers().between(-200, 200))
        .as((bits, shift, scale) -> BigDecimal.valueOf(bits >> shift, scale))
        .list()
        .ofMaxSize(30);
  }

  @Property
  void get_afterAdd_returnsTheSameValueAndScale(@ForAll("decimals") List<BigDecimal> values) {
    DecimalList list = new DecimalList();
    values.forEach(list::add);
    DecimalList copy = list.copy();
    list.add(BigDecimal.TEN.pow(30));
    copy.add(BigDecimal.ONE);

    assertThat(IntStream.range(0, values.size()).mapToObj(list::get).toList()).isEqualTo(values);
    assertThat(IntStream.range(0, values.size()).mapToObj(copy::get).toList()).isEqualTo(values);
    assertThat(copy.get(values.size())).isEqualTo(BigDecimal.ONE);
  }
}
