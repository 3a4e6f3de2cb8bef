package dev.pleach.benchmark.crowd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;
import java.util.Locale;

/**
 * Sends ASCII requests over one HTTP/1.1 connection on loopback. The JDK's clients share their
 * connections, whereas each measured device must open and close its own. Methods throw {@link
 * UncheckedIOException} on a failure. Not thread-safe.
 */
final class HttpConnection implements AutoCloseable {
  private final Socket socket;
  private final InputStream in;
  private final String authorization;

  /** Connects. Unless the user is empty, requests have the user as name and as password. */
  HttpConnection(int port, String user) {
    String credentials =
        Base64.getEncoder().encodeToString((user + ":" + user).getBytes(ISO_8859_1));
    authorization = user.isEmpty() ? "" : "Authorization: Basic " + credentials + "\r\n";
    try {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout((int) SimulatedPhone.TIMEOUT.toMillis());
      in = new BufferedInputStream(socket.getInputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String call(String method, String path, String json) {
    send(method, path, json);
    return receive();
  }

  void send(String method, String path, String json) {
    String request =
        (method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + authorization)
            + ("Content-Type: application/json\r\nContent-Length: " + json.length())
            + ("\r\n\r\n" + json);
    try {
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the body of the next response, and throws unless the status is 2xx or 404. */
  String receive() {
    try {
      String status = readLine();
      String body = readBody();
      if (!status.matches("HTTP/1.1 (2..|404).*")) {
        throw new IOException(status + ": " + body);
      }
      return body;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String readBody() throws IOException {
    int length = -1;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
        length = Integer.parseInt(header.substring(header.indexOf(':') + 1).strip());
      }
    }
    if (length >= 0) {
      return read(length);
    }
    StringBuilder body = new StringBuilder();
    while (length != 0) { // The body is chunked.
      length = Integer.parseInt(readLine(), 16);
      body.append(read(length));
      readLine();
    }
    return body.toString();
  }

  private String read(int length) throws IOException {
    return new String(in.readNBytes(length), ISO_8859_1);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
