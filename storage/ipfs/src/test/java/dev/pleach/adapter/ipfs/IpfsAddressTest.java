package dev.pleach.adapter.ipfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of {@code ipfs:} addresses. */
class IpfsAddressTest {
  private static final URI API = URI.create("http://127.0.0.1:5001");

  @Test
  void parse_commonAddressForms_areAccepted() {
    assertThat(IpfsAddress.parse("ipfs:")).isEqualTo(new IpfsAddress(List.of(), API, "pleach"));
    assertThat(IpfsAddress.parse("ipfs:k51a,k51b?key=laptop&api=http%3A%2F%2Fnas:5001/"))
        .isEqualTo(
            new IpfsAddress(List.of("k51a", "k51b"), URI.create("http://nas:5001"), "laptop"));
    assertThat(IpfsAddress.parse(" ipfs://k51a, /ipns/k51b/,ipns://k51c ").followed())
        .containsExactly("k51a", "k51b", "k51c");
  }

  @Test
  @Tag("long")
  void storageAddress_omitsFollowedDevices() {
    assertThat(RemoteStorageProvider.openAny("ipfs:k51a").address()).isEqualTo("ipfs:");
    assertThat(
            RemoteStorageProvider.openAny("ipfs:k51a,k51b?key=laptop&api=http://nas:1").address())
        .isEqualTo("ipfs:?api=http://nas:1&key=laptop");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ipfs", "ipfs:k51a/b", "ipfs:k51_a", "ipfs:?api=127.0.0.1:5001", "ipfs:?kei=a"})
  void parse_invalidAddress_throwsWithAddressAndExample(String address) {
    assertThatThrownBy(() -> IpfsAddress.parse(address))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + address + "'")
        .hasMessageContaining("ipfs:k51…");
  }

  @ParameterizedTest
  @CsvSource({
    "ipfs:, ipfs:, true",
    "ipfs:?api=http://203.0.113.7:5001, ipfs:?api=http://203.0.113.7:5001, false",
    "ipfs:?api=http://203.0.113.7:5001&saved=read, ipfs:?api=http://203.0.113.7:5001, true",
    "ipfs:?saved=written, ipfs:, false",
    "ipfs:k51a?saved=written&key=a, ipfs:?key=a, false",
    "ipfs:k51a?key=a?saved=written, ipfs:?key=a, false",
    "ipfs:?key=a&saved=written&api=http://[::1]:1, ipfs:?api=http://[::1]:1&key=a, false"
  })
  void openAny_nodeOnThisComputer_isOnThisDeviceUnlessOverridden(
      String address, String normalized, boolean expected) {
    try (RemoteStorage storage = RemoteStorageProvider.openAny(address)) {
      assertThat(storage.contents().isOnThisDevice()).isEqualTo(expected);
      assertThat(storage.address()).isEqualTo(normalized);
    }
  }
}
