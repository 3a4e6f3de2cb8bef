package dev.pleach.testkit.tck;

import java.util.List;

/** Lets {@link TransportSecurityTck} observe and change the data on the medium. Thread-safe. */
@FunctionalInterface
public interface Interceptor {
  /**
   * Returns the data that the medium must deliver, in order, instead of the given data.
   *
   * @param data one message, or the next bytes of a stream, as a broker or a network sees the data
   */
  List<byte[]> intercept(byte[] data);
}
