package dev.pleach.port;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerUrlTest {
  private static final String PEER = "/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";

  @ParameterizedTest
  @CsvSource({
    "ws://127.0.0.1:8801, /ip4/127.0.0.1/tcp/8801/ws",
    "wss://node.example/, /dns/node.example/tcp/443/wss",
    "https://node.example/api/pleach, /dns/node.example/tcp/443/wss/http-path/api%2Fpleach",
    "ws://[::1]/a%20b/ü+, /ip6/::1/tcp/80/ws/http-path/a%20b%2F%C3%BC%2B",
    "tcp://node.example:4001, /dns/node.example/tcp/4001"
  })
  void toMultiaddr_withAndWithoutPeerId_convertsUrl(String url, String expected) {
    assertThat(new PeerUrl(url).toMultiaddr()).isEqualTo(expected);
    assertThat(new PeerUrl(url.replaceFirst("/$", "") + PEER).toMultiaddr())
        .isEqualTo(expected + PEER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/ip4/127.0.0.1/tcp/1", "node.example", "mqtt://a", "wss://a/b?c=d"})
  void toMultiaddrIfValid_otherText_returnsText(String text) {
    assertThat(new PeerUrl(text).toMultiaddrIfValid()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ws://a:1/?token=1", "ws://a:1?token=1", "ws://a:1/#top"})
  void toMultiaddr_queryWithoutPath_dropsQuery(String url) {
    assertThat(new PeerUrl(url).toMultiaddr()).isEqualTo("/dns/a/tcp/1/ws");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ws://a/b?c", "tcp://a:1?b", "ws://a/?b" + PEER, "ws://a" + PEER + "?b"})
  void remedySuffix_queryWithPathOrPeerId_namesQuery(String url) {
    assertThat(new PeerUrl(url).remedySuffix()).startsWith(": remove the query");
  }

  @Test
  void parseRelayAddress_urlWithToken_convertsUrl() {
    String token = "/relay-token/" + "a".repeat(20);
    assertThat(RelayAddress.parse("wss://node.example/api" + PEER + token).text())
        .isEqualTo("/dns/node.example/tcp/443/wss/http-path/api" + PEER + token);
  }
}
