package dev.pleach.inspector.internal.http;

import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Encodes a response of {@code /v1/}: each value is a line. */
final class NdjsonEncoder implements ResponseEncoder {
  private static final String MEDIA_TYPE = "application/x-ndjson";

  private final Body body;

  NdjsonEncoder(Body body) {
    this.body = body;
  }

  @Override
  public OutputStream beginValue() throws IOException {
    return body.open(MEDIA_TYPE);
  }

  @Override
  public void endValue() throws IOException {
    body.open(MEDIA_TYPE).write('\n');
  }

  @Override
  public void flush() throws IOException {
    body.open(MEDIA_TYPE).flush();
  }

  @Override
  public void sendSpace() throws IOException {
    send(" ");
  }

  @Override
  public void end() throws IOException {
    body.open(MEDIA_TYPE);
  }

  @Override
  public void fail(String message) throws IOException {
    send(Json.object(AdminServer.FAILURE, message) + "\n");
  }

  private void send(String text) throws IOException {
    OutputStream out = body.open(MEDIA_TYPE);
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
