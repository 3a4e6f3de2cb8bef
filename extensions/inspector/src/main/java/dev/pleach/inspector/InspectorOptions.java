package dev.pleach.inspector;

/** The options of an {@link Inspector}. Immutable. */
public final class InspectorOptions {
  private static final int PORT_MAX = 65_535;

  private final int port;
  private final boolean allowsWrites;

  private InspectorOptions(int port, boolean allowsWrites) {
    this.port = port;
    this.allowsWrites = allowsWrites;
  }

  /** Returns the options of an inspector that only reads, and listens on a free port. */
  public static InspectorOptions defaults() {
    return new InspectorOptions(0, false);
  }

  /**
   * Returns options with a fixed port on 127.0.0.1. Port 0 lets the system choose a free port.
   *
   * @throws IllegalArgumentException if the port is not from 0 to 65,535
   */
  public InspectorOptions withPort(int port) {
    if (port < 0 || port > PORT_MAX) {
      throw new IllegalArgumentException("the port must be from 0 to 65535, got " + port);
    }
    return new InspectorOptions(port, allowsWrites);
  }

  /**
   * Returns options that allow or forbid writes. With writes, the page can create invites, and the
   * inspector serves the whole HTTP API of a node. A program that has the token, such as {@code
   * pleach client}, can then change and erase all data.
   */
  public InspectorOptions withWrites(boolean allowsWrites) {
    return new InspectorOptions(port, allowsWrites);
  }

  /** Returns the port, or 0 for a free port. */
  public int port() {
    return port;
  }

  /** Returns true if the inspector accepts requests that write. */
  public boolean allowsWrites() {
    return allowsWrites;
  }
}
