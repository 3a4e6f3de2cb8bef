package dev.pleach.adapter.s3;

import dev.pleach.dag.Digest;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Computes the {@code Authorization} header of a request according to AWS Signature Version 4. */
final class AwsSigner {
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";

  private AwsSigner() {}

  /**
   * Returns the value of the {@code Authorization} header.
   *
   * @param path the percent-encoded path, exactly as it is sent
   * @param query the sorted query string, exactly as it is sent
   * @param signed the headers to sign, keyed by lower-case name: {@code host}, {@code x-amz-date},
   *     {@code x-amz-content-sha256} and any other header that starts with {@code x-amz-}
   */
  static String authorizationHeader(
      AwsSettings.Credentials credentials,
      String region,
      String method,
      String path,
      String query,
      Map<String, String> signed) {
    SortedMap<String, String> headers = new TreeMap<>(signed);
    String time = headers.getOrDefault("x-amz-date", "");
    String day = time.substring(0, 8);
    String names = String.join(";", headers.keySet());
    String lines =
        headers.entrySet().stream()
            .map(header -> header.getKey() + ":" + header.getValue() + "\n")
            .collect(Collectors.joining());
    String hash = headers.getOrDefault("x-amz-content-sha256", "");
    String request = String.join("\n", method, path, query, lines, names, hash);
    String scope = day + "/" + region + "/s3/aws4_request";
    String text = String.join("\n", ALGORITHM, time, scope, Digest.sha256(utf8(request)).hex());
    byte[] key = utf8("AWS4" + credentials.secret());
    for (String part : new String[] {day, region, "s3", "aws4_request"}) {
      key = hmac(key, part);
    }
    return "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
        .formatted(
            ALGORITHM, credentials.id(), scope, names, HexFormat.of().formatHex(hmac(key, text)));
  }

  /**
   * Percent-encodes every character except letters, digits and {@code -._~}, as the signature
   * requires.
   */
  static String escape(String text) {
    StringBuilder escaped = new StringBuilder();
    for (byte b : utf8(text)) {
      if (b > 0 && Character.isLetterOrDigit(b) || "-._~".indexOf(b) >= 0) {
        escaped.append((char) b);
      } else {
        escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    return escaped.toString();
  }

  private static byte[] hmac(byte[] key, String text) {
    return Digest.hmacSha256(key, utf8(text)).bytes();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
