package dev.pleach.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

/** Tests that a decorator cannot lose a new default method of {@link Transport}. */
class ForwardingTransportTest {
  @Test
  void methodsOfTransport_areAllOverridden() {
    assertThat(ForwardingTransport.class.getMethods())
        .<Class<?>>extracting(Method::getDeclaringClass)
        .containsOnly(ForwardingTransport.class);
  }
}
