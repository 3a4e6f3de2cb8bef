package dev.pleach.adapter.ipfs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pleach.port.StorageException;
import dev.pleach.port.support.LimitedReads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** Sends commands to a Kubo IPFS node through its HTTP RPC API. */
final class Kubo {
  private static final int ANSWER_BYTES_MAX = 4 << 20;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** The response timeout, which is longer than the timeout that the node gets for any command. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(3);

  /**
   * Matches the error messages with which the node reports that an item does not exist or was not
   * found in time.
   */
  private static final Pattern MISSING =
      Pattern.compile(
          "not found|could not find|not exist|no link|deadline exceeded|timed out|not pinned"
              + "|could not resolve",
          Pattern.CASE_INSENSITIVE);

  private final URI api;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT_TIMEOUT)
          .build();

  /** A response, whose body is either JSON or the requested bytes. */
  record Answer(int status, byte[] body) {
    boolean isGood() {
      return status == 200;
    }

    boolean isMissing() {
      return status == 500 && MISSING.matcher(message()).find();
    }

    String message() {
      return objects().stream()
          .map(object -> object.getOrDefault("Message", ""))
          .filter(message -> !message.isEmpty())
          .findFirst()
          .orElse("status " + status);
    }

    /**
     * Returns the JSON objects in the body, inner objects first, each as a map of its scalar
     * fields.
     */
    List<Map<String, String>> objects() {
      List<Map<String, String>> found = new ArrayList<>();
      Deque<Map<String, String>> open = new ArrayDeque<>();
      try (JsonParser json = new JsonFactory().createParser(body)) {
        for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
          if (token == JsonToken.START_OBJECT) {
            open.push(new HashMap<>());
          } else if (token == JsonToken.END_OBJECT) {
            found.add(open.pop());
          } else if (token.isScalarValue() && json.currentName() != null && !open.isEmpty()) {
            open.element().put(json.currentName(), json.getText());
          }
        }
      } catch (IOException e) {
        return List.of(); // The response comes from something other than an IPFS node.
      }
      return found;
    }
  }

  Kubo(URI api) {
    this.api = api;
  }

  /**
   * Sends a command and returns the response, whatever its status.
   *
   * @param options alternating names and values; {@code arg} may occur several times
   */
  Answer ask(String order, String... options) {
    return send(order, BodyPublishers.noBody(), "", options);
  }

  /** Sends a command and throws if the command fails. */
  Answer order(String order, String... options) {
    return good(order, ask(order, options));
  }

  /** Uploads a block to the node. */
  Answer put(byte[] block, String... options) {
    String boundary = "pleach-" + UUID.randomUUID();
    ByteArrayOutputStream form = new ByteArrayOutputStream(block.length + 256);
    String head =
        "--"
            + boundary
            + "\r\nContent-Disposition: form-data; name=\"data\"; filename=\"data\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\n";
    form.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
    form.writeBytes(block);
    form.writeBytes(("\r\n--" + boundary + "--\r\n").getBytes(StandardCharsets.US_ASCII));
    return good(
        "block/put",
        send(
            "block/put",
            BodyPublishers.ofByteArray(form.toByteArray()),
            "multipart/form-data; boundary=" + boundary,
            options));
  }

  /** Returns the response, or throws if the node rejected the command. */
  Answer good(String order, Answer answer) {
    if (!answer.isGood()) {
      throw new StorageException(this + " rejected " + order + ": " + answer.message());
    }
    return answer;
  }

  private Answer send(
      String order, HttpRequest.BodyPublisher body, String type, String... options) {
    StringBuilder uri = new StringBuilder(api + "/api/v0/" + order);
    for (int i = 0; i < options.length; i += 2) {
      uri.append(i == 0 ? '?' : '&')
          .append(options[i])
          .append('=')
          .append(URLEncoder.encode(options[i + 1], StandardCharsets.UTF_8));
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(uri.toString())).timeout(ANSWER_TIMEOUT).POST(body);
    if (!type.isEmpty()) {
      request.header("Content-Type", type);
    }
    try {
      HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
      byte[] bytes = LimitedReads.read(response.body(), ANSWER_BYTES_MAX, ANSWER_TIMEOUT);
      return new Answer(response.statusCode(), bytes);
    } catch (IOException e) {
      throw new StorageException(
          this + " cannot be reached: " + e + "; is it running ('ipfs daemon')?", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException(this + " did not complete the request: interrupted", e);
    }
  }

  @Override
  public String toString() {
    return "the IPFS node at " + api;
  }
}
