package dev.pleach.adapter.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests request signing against the examples in the AWS document "Authenticating Requests: Using
 * the Authorization Header".
 */
class AwsSignerTest {
  private static final AwsSettings.Credentials CREDENTIALS =
      new AwsSettings.Credentials(
          "AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", Optional.empty());

  private static String sign(String query) {
    Map<String, String> headers =
        Map.of(
            "host", "examplebucket.s3.amazonaws.com",
            "x-amz-date", "20130524T000000Z",
            "x-amz-content-sha256", Digest.sha256(new byte[0]).hex());
    return AwsSigner.authorizationHeader(CREDENTIALS, "us-east-1", "GET", "/", query, headers);
  }

  @Test
  void authorizationHeader_matchesAwsExamples() {
    assertThat(sign("lifecycle="))
        .isEqualTo(
            "AWS4-HMAC-SHA256"
                + " Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,"
                + " SignedHeaders=host;x-amz-content-sha256;x-amz-date,"
                + " Signature=fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
    assertThat(sign("max-keys=2&prefix=J"))
        .endsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
  }

  @Test
  void escape_reservedAndNonAsciiCharacters_arePercentEncoded() {
    assertThat(AwsSigner.escape("aZ9-._~ +/(é)")).isEqualTo("aZ9-._~%20%2B%2F%28%C3%A9%29");
  }
}
