package dev.pleach.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.ForwardingTransport;
import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@link CountingTransport} and its nested wrappers delegate every method. */
class CountingTransportTest {
  /** The compiler does not report a missing override when a port gains a default method. */
  @ParameterizedTest
  @ValueSource(
      classes = {
        CountingTransport.class,
        CountingTransport.CountingTransportListener.class,
        CountingTransport.CountingConnection.class,
        CountingTransport.CountingConnectionListener.class
      })
  void wrappers_overrideEveryDefaultMethod(Class<?> wrapper) {
    assertThat(wrapper.getMethods())
        .filteredOn(Method::isDefault)
        .filteredOn(method -> method.getDeclaringClass() != ForwardingTransport.class)
        .isEmpty();
  }
}
