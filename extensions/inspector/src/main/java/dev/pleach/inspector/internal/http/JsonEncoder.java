package dev.pleach.inspector.internal.http;

import dev.pleach.inspector.internal.http.ApiEntry.ResponseKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Encodes a response of {@code /v2/} as one JSON value. The start of the body is buffered, so that
 * most failures get an error status. A later failure makes the body invalid JSON.
 */
final class JsonEncoder implements ResponseEncoder {
  /** A longer body is streamed. */
  static final int BUFFERED_BYTES_MAX = 64 << 10;

  private final Body body;
  private final ResponseKind kind;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private final OutputStream out = new BufferedBody();
  private boolean isStreaming;
  private boolean hasValue;

  JsonEncoder(Body body, ResponseKind kind) {
    this.body = body;
    this.kind = kind;
  }

  @Override
  public OutputStream beginValue() throws IOException {
    if (kind == ResponseKind.LINES) {
      write(hasValue ? ",\n" : "[");
    } else if (hasValue && kind == ResponseKind.PROGRESS && !isStreaming) {
      buffer.reset();
      sendSpace(); // Proxies and clients close an idle connection.
    } else if (hasValue) {
      throw new IllegalStateException("the operation has more than one result");
    }
    hasValue = true;
    return out;
  }

  @Override
  public void endValue() {}

  @Override
  public void flush() throws IOException {
    if (isStreaming) {
      body.open(AdminServer.JSON).flush();
    }
  }

  @Override
  public void sendSpace() throws IOException {
    OutputStream stream = body.open(AdminServer.JSON);
    stream.write(' ');
    stream.flush();
  }

  @Override
  public void end() throws IOException {
    if (kind == ResponseKind.LINES) {
      write(hasValue ? "]" : "[]");
    } else if (!hasValue) {
      throw new IllegalStateException("the operation ended without a result: try again");
    }
    startStreaming();
    write("\n");
  }

  /** Appends a line that is a syntax error at every position of a JSON text. */
  @Override
  public void fail(String message) throws IOException {
    buffer.reset(); // A lenient parser would take a progress report for the result.
    startStreaming();
    write("\nerror: " + message + "\n");
  }

  private void write(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  private void startStreaming() throws IOException {
    if (!isStreaming) {
      isStreaming = true;
      buffer.writeTo(body.open(AdminServer.JSON));
    }
  }

  private final class BufferedBody extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      if (length > BUFFERED_BYTES_MAX - buffer.size()) {
        startStreaming();
      }
      (isStreaming ? body.open(AdminServer.JSON) : buffer).write(bytes, from, length);
    }
  }
}
