package dev.pleach.inspector.internal.http;

/** Rejects a request with status 503, because other requests use a limited resource. */
final class OverloadException extends RuntimeException {
  private static final long serialVersionUID = 1;

  OverloadException(String reason) {
    super(reason + ": try again");
  }
}
