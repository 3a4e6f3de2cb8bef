package dev.pleach.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@link CountedTransport} and its nested wrappers delegate every method. */
class CountedTransportTest {
  /** The compiler does not report a missing override when a port gains a default method. */
  @ParameterizedTest
  @ValueSource(
      classes = {
        CountedTransport.class,
        CountedTransport.Arrivals.class,
        CountedTransport.Sent.class,
        CountedTransport.Received.class
      })
  void everyMethodOfThePort_isPassedOn(Class<?> wrapper) {
    assertThat(wrapper.getMethods()).filteredOn(Method::isDefault).isEmpty();
  }
}
