package dev.pleach.replica.internal.kernel.scope;

/** The way in which a request to a peer has ended. Only an answer can show that data is absent. */
public enum RequestOutcome {
  ANSWERED,
  /** No peer is connected that syncs the data with this device and supports the request. */
  REFUSED,
  /** The deadline has expired or the connection has ended before the answer. */
  UNKNOWN
}
