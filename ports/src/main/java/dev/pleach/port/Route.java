package dev.pleach.port;

/** The network path that the frames of a connection take between its two ends. */
public enum Route {
  /** The frames travel directly, without a relay. */
  DIRECT,

  /** The frames pass through a relay, which may limit the amount of data and the duration. */
  RELAYED,

  /** The transport does not report the route. */
  UNKNOWN
}
