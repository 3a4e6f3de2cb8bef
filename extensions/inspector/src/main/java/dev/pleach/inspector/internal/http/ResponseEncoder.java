package dev.pleach.inspector.internal.http;

import java.io.IOException;
import java.io.OutputStream;

/** Joins the JSON values of one response into a body. An encoder is not thread-safe. */
interface ResponseEncoder {
  /** Gives access to the body of a response. */
  @FunctionalInterface
  interface Body {
    /** Returns the stream of the body. The first call sends status 200 with the media type. */
    OutputStream open(String mediaType) throws IOException;
  }

  /** Returns the stream that receives the next value. */
  OutputStream beginValue() throws IOException;

  /** Ends the current value. */
  void endValue() throws IOException;

  /** Sends the ended values, unless the encoder still buffers the start of the body. */
  void flush() throws IOException;

  /** Sends a space between two values at once, which tests the connection. */
  void sendSpace() throws IOException;

  /** Completes a successful response. */
  void end() throws IOException;

  /** Reports a failure after status 200 was sent. */
  void fail(String message) throws IOException;
}
