package dev.pleach.adapter.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.RemoteStorage;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of {@code s3://} addresses. */
class S3AddressTest {
  @Test
  void parse_commonAddressForms_areAccepted() {
    assertThat(S3Address.parse("s3://hedge"))
        .isEqualTo(new S3Address("hedge", "", Optional.empty(), Optional.empty()));
    assertThat(
            S3Address.parse(
                " s3://my.hedge-1//a/b/?region=eu-west-1&endpoint=http%3A%2F%2F127.0.0.1%3A80/ "))
        .isEqualTo(
            new S3Address(
                "my.hedge-1",
                "a/b/",
                Optional.of("eu-west-1"),
                Optional.of(URI.create("http://127.0.0.1"))));
    assertThat(S3Address.parse("s3://hedge?endpoint=https://x.example:9000/storage/s3").endpoint())
        .contains(URI.create("https://x.example:9000/storage/s3"));
  }

  @Test
  void withoutRegion_omitsRegionAndKeepsEndpoint() {
    assertThat(S3Address.parse("s3://hedge/a").withoutRegion()).isEqualTo("s3://hedge/a/");
    assertThat(
            S3Address.parse("s3://hedge/a/?region=x&endpoint=http://127.0.0.1:80/").withoutRegion())
        .isEqualTo("s3://hedge/a/?endpoint=http://127.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3:",
        "s3://",
        "s3:hedge",
        "s3://Hedge/a",
        "s3://hedge/a?regoin=eu-west-1",
        "s3://hedge/a?region"
      })
  void parse_invalidAddress_throwsWithAddressAndExample(String address) {
    assertThatThrownBy(() -> S3Address.parse(address))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + address + "'")
        .hasMessageContaining("s3://bucket/prefix?region=");
  }

  @Test
  void credentialsInAnAddress_areRefusedAndNotRepeated() {
    for (String address :
        new String[] {"s3://id:secret@hedge/a", "s3://hedge?endpoint=http://id:secret@x"}) {
      assertThatThrownBy(() -> S3Address.parse(address))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("AWS_ACCESS_KEY_ID")
          .message()
          .doesNotContain("secret@");
    }
  }

  @Test
  void parse_invalidEndpoint_throwsWithEndpointAndExample() {
    assertThatThrownBy(() -> S3Address.parse("s3://hedge?endpoint=localhost:9000"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'localhost:9000'")
        .hasMessageContaining("http://127.0.0.1:9000");
  }

  @Test
  void parse_underscoreInHostNameWithTls_throwsWithRemedy() {
    assertThatThrownBy(() -> S3Address.parse("s3://hedge?endpoint=https://minio_1:9000"))
        .hasMessageContainingAll("'https://minio_1:9000'", "IP address");
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', false",
    "?endpoint=http://203.0.113.7:9000, '', false",
    "?endpoint=http://127.0.0.1:9000, '', true",
    "'', http://localhost:9000, true"
  })
  void isOnThisDevice_endpointOfAddressOrEnvironment_isTrueOnThisComputer(
      String options, String variable, boolean expected) {
    Map<String, String> environment = new HashMap<>(S3ServerFixture.CREDENTIALS);
    environment.put("AWS_ENDPOINT_URL", variable);
    try (RemoteStorage storage =
        S3StorageProvider.open("s3://hedge" + options, environment, Path.of("no", "home"))) {
      assertThat(storage.contents().isOnThisDevice()).isEqualTo(expected);
    }
  }
}
