package dev.pleach.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the normalization, validation and matching of {@link WebOrigin}. */
class WebOriginTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://example.org",
        "https://example.org/",
        "HTTPS://Example.ORG",
        "https://example.org:443",
        "https://example.org:0443/todos/#/list?a=http://other.example",
        "https://example.org?x"
      })
  void addressesOfOneOrigin_areEqual(String address) {
    assertThat(new WebOrigin(address)).hasToString("https://example.org");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://example.org",
        "https://www.example.org",
        "https://example.org.",
        "https://example.org:80",
        "http://localhost:5173",
        "http://127.0.0.1:8080",
        "http://[::1]:8080",
        "chrome-extension://abcdefghijklmnop",
        "capacitor://localhost:80",
        "*",
        "null"
      })
  void otherOrigins_differAndKeepTheBrowserForm(String origin) {
    assertThat(new WebOrigin(origin))
        .hasToString(origin)
        .isNotEqualTo(new WebOrigin("https://example.org"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "example.org | 'https://example.org' or 'http://example.org'",
        "localhost:5173 | 'http://localhost:5173'",
        "wss://example.org/pleach | 'https://example.org/pleach'",
        "ws://localhost:80 | 'http://localhost:80'",
        "file:///home/todos.html | 'null'",
        "https://*.example.org | 'https://example.org'",
        "https://a.example,https://b.example | write one",
        "https://ours.example@other.example | write one",
        "https://b\u00fccher.example | 'xn--...'",
        "https://example.org:99999999 | write one",
        "https:// | write one",
        "https://https://example.org | write one",
        "\"\" | write one"
      })
  void invalidOrigin_errorContainsTheAddressAndARemedy(String address, String remedy) {
    assertThatThrownBy(() -> new WebOrigin(address))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'" + address + "' is not a web origin: write ")
        .hasMessageContaining(remedy);
  }

  @ParameterizedTest
  @CsvSource({
    "https://Example.org/, https://example.org, true",
    "https://example.org, http://example.org, false",
    "https://example.org, https://example.org.other.example, false",
    "https://example.org, null, false",
    "null, null, true",
    "null, file://, true",
    "null, https://example.org, false",
    "*, https://example.org, true",
    "*, null, true"
  })
  void includes_matchesOnlyPagesOfTheOrigin(
      String origin, String originHeader, boolean isIncluded) {
    assertThat(new WebOrigin(origin).includes(originHeader)).isEqualTo(isIncluded);
  }
}
