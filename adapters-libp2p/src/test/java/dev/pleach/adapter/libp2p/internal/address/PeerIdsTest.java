package dev.pleach.adapter.libp2p.internal.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.TestVectors;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the encoding and parsing of keys and peer ids in {@link PeerIds}. */
class PeerIdsTest {
  @Test
  void ed25519Vector_encodesAndDerives() throws IOException, WireFault {
    Map<String, Object> vectors = TestVectors.read("libp2p/peer-ids.json");
    byte[] privateKey = key(vectors, "ED25519 private key");
    byte[] publicKey = key(vectors, "ED25519 public key");
    byte[] seed = Arrays.copyOfRange(privateKey, 4, 36);
    PublicKey key = SigningKey.ofSeed(seed).publicKey();
    assertThat(PeerIds.encodeKey(key)).isEqualTo(publicKey);
    assertThat(PeerIds.decodeKey(publicKey)).isEqualTo(key);
    assertThat(PeerIds.printMultihash(new PeerId(key).multihash()))
        .isEqualTo(new PeerId(key).toString());
    assertThat(PeerIds.keyOf(new PeerId(key).multihash())).contains(key);
  }

  @Test
  void decodeKey_otherKeyTypes_throws() throws IOException {
    Map<String, Object> vectors = TestVectors.read("libp2p/peer-ids.json");
    for (String name : new String[] {"rsa", "ECDSA", "secp256k1"}) {
      byte[] key = key(vectors, name + " public key");
      assertThatThrownBy(() -> PeerIds.decodeKey(key)).hasMessageContaining("not an Ed25519 key");
    }
  }

  @Test
  void parseMultihash_specificationExamples_roundTrip() throws IOException, WireFault {
    Map<String, Object> vectors = TestVectors.read("libp2p/peer-ids.json");
    for (Object text : (Iterable<?>) vectors.get("peer_id_text_examples")) {
      byte[] multihash = PeerIds.parseMultihash(text.toString());
      String printed = PeerIds.printMultihash(multihash);
      assertThat(PeerIds.parseMultihash(printed)).isEqualTo(multihash);
      String cid = "b" + Multibase.base32(PeerIds.concat(new byte[] {1, 0x72}, multihash));
      assertThat(PeerIds.parseMultihash(cid)).isEqualTo(multihash);
    }
  }

  /** IPNS names use base36. */
  @Test
  void parseMultihash_base36_succeeds() throws WireFault {
    byte[] multihash =
        PeerIds.parseMultihash("k51qzi5uqu5dhlxz4gos5ph4wivip9rgsg6tywpypccb403b0st1nvzhw8as9q");
    assertThat(PeerIds.keyOf(multihash)).isPresent();
    BigInteger number = new BigInteger(1, PeerIds.concat(new byte[] {1, 0x72}, multihash));
    assertThat("k" + number.toString(36))
        .isEqualTo("k51qzi5uqu5dhlxz4gos5ph4wivip9rgsg6tywpypccb403b0st1nvzhw8as9q");
  }

  @Test
  void parseMultihash_otherCidsOrInvalidInput_throws() {
    assertThatThrownBy(
            () -> PeerIds.parseMultihash("b" + Multibase.base32(new byte[] {1, 0x71, 0x12, 0x20})))
        .hasMessageContaining("not version 1 of a libp2p key");
    assertThatThrownBy(() -> PeerIds.parseMultihash("")).isInstanceOf(WireFault.class);
    assertThatThrownBy(() -> PeerIds.parseMultihash("1".repeat(2_000)))
        .isInstanceOf(WireFault.class);
  }

  private static byte[] key(Map<String, Object> vectors, String name) {
    return TestVectors.list(vectors, "keys").stream()
        .filter(key -> name.equals(key.get("key")))
        .map(key -> TestVectors.hex(key, "hex"))
        .findFirst()
        .orElseThrow();
  }
}
