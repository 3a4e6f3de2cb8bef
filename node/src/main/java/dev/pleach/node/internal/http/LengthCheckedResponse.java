package dev.pleach.node.internal.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;

/**
 * Reads a response body, and throws if the connection is lost before the end of the body. {@link
 * HttpURLConnection} detects this case only for a response without a declared length.
 */
final class LengthCheckedResponse extends FilterInputStream {
  private final long length;
  private long read;

  LengthCheckedResponse(HttpURLConnection call) throws IOException {
    super(call.getInputStream());
    this.length = call.getContentLengthLong();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int from, int count) throws IOException {
    int transferred = super.read(into, from, count);
    if (transferred < 0 && read < length) {
      throw new IOException("the connection was lost after " + read + " of " + length + " bytes");
    }
    read += Math.max(0, transferred);
    return transferred;
  }

  @Override
  public long skip(long count) throws IOException {
    long transferred = super.skip(count);
    read += transferred;
    return transferred;
  }
}
