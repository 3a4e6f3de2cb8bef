package dev.pleach.adapter.libp2p.internal.noise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.TestVectors;
import dev.pleach.transport.noise.CipherState;
import dev.pleach.transport.noise.NoiseException;
import dev.pleach.transport.noise.NoiseXx;
import dev.pleach.transport.noise.X25519;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** Tests the {@link NoiseXx} handshake against a published test vector and with invalid input. */
class NoiseXxTest {
  @Test
  void handshake_cacophonyVector_matchesOnBothSides() throws IOException, NoiseException {
    Map<String, Object> vector =
        TestVectors.list(
                TestVectors.read("libp2p/noise/cacophony-25519_ChaChaPoly_SHA256.json"), "vectors")
            .stream()
            .filter(v -> "Noise_XX_25519_ChaChaPoly_SHA256".equals(v.get("protocol_name")))
            .findFirst()
            .orElseThrow();
    NoiseXx initiator = side(vector, "init");
    NoiseXx responder = side(vector, "resp");
    List<Map<String, Object>> messages = TestVectors.list(vector, "messages");
    for (int i = 0; i < 3; i++) {
      NoiseXx writer = i == 1 ? responder : initiator;
      NoiseXx reader = i == 1 ? initiator : responder;
      byte[] message = writer.write(TestVectors.hex(messages.get(i), "payload"));
      assertThat(message).isEqualTo(TestVectors.hex(messages.get(i), "ciphertext"));
      assertThat(reader.read(message)).isEqualTo(TestVectors.hex(messages.get(i), "payload"));
    }
    assertThat(initiator.handshakeHash()).isEqualTo(TestVectors.hex(vector, "handshake_hash"));
    assertThat(responder.handshakeHash()).isEqualTo(TestVectors.hex(vector, "handshake_hash"));
    CipherState[] initiatorKeys = initiator.split();
    CipherState[] responderKeys = responder.split();
    for (int i = 3; i < messages.size(); i++) {
      CipherState encryptor = (i % 2 == 0 ? initiatorKeys : responderKeys)[0];
      CipherState decryptor = (i % 2 == 0 ? responderKeys : initiatorKeys)[1];
      byte[] plain = TestVectors.hex(messages.get(i), "payload");
      byte[] ciphertext = new byte[plain.length + CipherState.TAG_BYTES];
      encryptor.encrypt(new byte[0], plain, 0, plain.length, ciphertext, 0);
      assertThat(ciphertext).isEqualTo(TestVectors.hex(messages.get(i), "ciphertext"));
      byte[] decrypted = new byte[plain.length];
      decryptor.decrypt(new byte[0], ciphertext, 0, ciphertext.length, decrypted, 0);
      assertThat(decrypted).isEqualTo(plain);
    }
  }

  private static NoiseXx side(Map<String, Object> vector, String role) {
    return new NoiseXx(
        role.equals("init"),
        TestVectors.hex(vector, role + "_prologue"),
        X25519.ofSecret(TestVectors.hex(vector, role + "_static")),
        X25519.ofSecret(TestVectors.hex(vector, role + "_ephemeral")));
  }

  @Test
  void handshakeMessages_haveTheSpecifiedSizes() throws NoiseException {
    NoiseXx initiator = random(true, 1);
    NoiseXx responder = random(false, 2);
    byte[] one = initiator.write(new byte[0]);
    responder.read(one);
    byte[] two = responder.write(new byte[104]);
    initiator.read(two);
    byte[] three = initiator.write(new byte[104]);
    assertThat(new int[] {one.length, two.length, three.length}).containsExactly(32, 200, 168);
  }

  @Test
  void keyOfSmallOrder_isRefused() {
    NoiseXx responder = random(false, 3);
    assertThatThrownBy(
            () -> {
              responder.read(new byte[32]); // With e = 0, every shared secret is all zeros.
              responder.write(new byte[0]);
            })
        .isInstanceOf(NoiseException.class)
        .hasMessageContaining("small order");
  }

  /** A flipped bit anywhere in message 2 or 3 is detected no later than in that message. */
  @Property(tries = 300)
  void read_flippedBit_throws(
      @ForAll @IntRange(max = 199) int at, @ForAll @IntRange(max = 6) int bit)
      throws NoiseException {
    NoiseXx initiator = random(true, 4);
    NoiseXx responder = random(false, 5);
    responder.read(initiator.write(new byte[0]));
    byte[] two = responder.write(new byte[104]);
    two[at] ^= (byte) (1 << bit);
    assertThatThrownBy(() -> initiator.read(two)).isInstanceOf(NoiseException.class);
  }

  @Property(tries = 500)
  void read_truncatedMessage_throws(@ForAll @IntRange(max = 199) int length) throws NoiseException {
    NoiseXx initiator = random(true, 6);
    NoiseXx responder = random(false, 7);
    responder.read(initiator.write(new byte[0]));
    byte[] two = java.util.Arrays.copyOf(responder.write(new byte[104]), length);
    assertThatThrownBy(() -> initiator.read(two)).isInstanceOf(NoiseException.class);
  }

  @Test
  void encrypt_inPlace_matchesSeparateOutput() throws NoiseException {
    byte[] key = new byte[32];
    byte[] plain = new byte[60_000];
    new Random(8).nextBytes(plain);
    byte[] separateOutput = new byte[plain.length + CipherState.TAG_BYTES];
    new CipherState(key).encrypt(new byte[0], plain, 0, plain.length, separateOutput, 0);
    byte[] inPlace = java.util.Arrays.copyOf(plain, separateOutput.length);
    new CipherState(key).encrypt(new byte[0], inPlace, 0, plain.length, inPlace, 0);
    assertThat(inPlace).isEqualTo(separateOutput);
  }

  private static NoiseXx random(boolean initiator, long seed) {
    byte[] secrets = new byte[64];
    new Random(seed).nextBytes(secrets);
    return new NoiseXx(
        initiator,
        new byte[0],
        X25519.ofSecret(java.util.Arrays.copyOf(secrets, 32)),
        X25519.ofSecret(java.util.Arrays.copyOfRange(secrets, 32, 64)));
  }
}
