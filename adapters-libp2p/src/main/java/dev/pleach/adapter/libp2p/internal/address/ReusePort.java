package dev.pleach.adapter.libp2p.internal.address;

import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.Optional;

/** Finds the socket option {@code SO_REUSEPORT}, which earlier versions of Android lack. */
public final class ReusePort {
  private ReusePort() {}

  /** Returns the option, or empty if the platform does not define the option. */
  @SuppressWarnings("unchecked") // The field has this type wherever the field exists.
  public static Optional<SocketOption<Boolean>> option() {
    try {
      return Optional.of(
          (SocketOption<Boolean>) StandardSocketOptions.class.getField("SO_REUSEPORT").get(null));
    } catch (ReflectiveOperationException _) {
      return Optional.empty();
    }
  }
}
