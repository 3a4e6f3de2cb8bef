package dev.pleach.mvds.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.internal.ProtoWriter;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the wire format of {@link WireMessage} and {@link Payload} against the 2/MVDS
 * specification.
 */
class WireTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String GROUP =
      "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
  private static final String ID =
      "fc3e3e1b16182921ae474a8752e1ffc83b5f98a028aa45764d497ee74a8c8e0e";
  private static final String MESSAGE =
      "8af70220" + GROUP + "90f70280e2cfaa06" + "9af70206706c65616368";

  private static WireMessage message(List<Digest> parents, boolean isEphemeral) {
    return new WireMessage(
        Digest.parse(GROUP),
        1_700_000_000,
        "pleach".getBytes(StandardCharsets.US_ASCII),
        parents,
        isEphemeral,
        Optional.empty());
  }

  private static byte[] bytes(String hex) {
    return HEX.parseHex(hex);
  }

  @Test
  void encode_message_matchesSpecification() {
    WireMessage message = message(List.of(), false);

    assertThat(message.id().hex()).isEqualTo(ID);
    assertThat(HEX.formatHex(message.encode())).isEqualTo(MESSAGE);
  }

  @Test
  void encode_metadata_matchesSpecification() {
    assertThat(HEX.formatHex(message(List.of(Digest.parse(ID)), false).encode()))
        .isEqualTo(MESSAGE + "a2f702220a20" + ID);
    assertThat(HEX.formatHex(message(List.of(), true).encode()))
        .isEqualTo(MESSAGE + "a2f702021001");
  }

  @Test
  void encode_payload_matchesSpecification() {
    Payload payload = new Payload();
    payload.acks().add(Digest.parse(ID));
    payload.offers().add(Digest.parse(ID));
    payload.requests().add(Digest.parse(ID));
    payload.messages().add(bytes(MESSAGE));

    assertThat(HEX.formatHex(payload.encode()))
        .isEqualTo("cab80220" + ID + "d2b80220" + ID + "dab80220" + ID + "e2b80236" + MESSAGE);
    assertThat(Payload.ID_BYTES).isEqualTo(36);
    assertThat(Payload.messageBytes(bytes(MESSAGE))).isEqualTo(4 + 54);
  }

  @Test
  void isAuthentic_alteredParents_returnsFalse() {
    WireMessage signed = message(List.of(Digest.parse(ID)), false).signed(key());

    WireMessage altered =
        new WireMessage(
            signed.group(), signed.timestamp(), signed.body(), List.of(), false, signed.author());

    assertThat(signed.isAuthentic()).isTrue();
    assertThat(altered.id()).isEqualTo(signed.id());
    assertThat(altered.isAuthentic()).isFalse();
  }

  private static SigningKey key() {
    return SigningKey.ofSeed(new byte[32]);
  }

  /**
   * Covers each protobuf wire type, including the offers of a later protocol variant (field 5005).
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "aab902240a20" + GROUP + "1200",
        "0801",
        "0900000000000000ff",
        "0d000000ff",
        "0a020102",
        // a known field number with another wire type
        "c8b80201"
      })
  void parse_unknownFields_areIgnored(String field) {
    Payload payload = Payload.parse(bytes(field + "cab80220" + ID + field));

    assertThat(payload.acks()).containsExactly(Digest.parse(ID));
    assertThat(WireMessage.parse(bytes(field + MESSAGE)).id().hex()).isEqualTo(ID);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cab8021f000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e", // 31 bytes
        "cab80221" + GROUP + "20", // 33 bytes
        "cab80200",
        "cab80220", // no data after the length
        "cab802ffffffffff7f",
        "80808080808080808080", // an unterminated varint
        "0001", // field 0
        "0b", // a protobuf group
        "68656c6c6f" // the string "hello"
      })
  void parse_malformedPayload_throws(String payload) {
    assertThatThrownBy(() -> Payload.parse(bytes(payload))).isInstanceOf(MalformedException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", // no group
        "8af7021f000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e",
        MESSAGE + "90f702ffffffffffffffffff01", // timestamp -1
        MESSAGE + "a2f702020a00", // an empty parent
        MESSAGE + "d2f70200" // an empty author
      })
  void parse_malformedMessage_throws(String message) {
    assertThatThrownBy(() -> WireMessage.parse(bytes(message)))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void parse_messageTooLongForARow_throws() {
    byte[] longest = new byte[WireMessage.BYTES_MAX - bytes(MESSAGE).length - 4];
    byte[] fits = RowBuffer.key(bytes(MESSAGE), new ProtoWriter().bytes(10, longest).toBytes());

    assertThat(fits).hasSize(WireMessage.BYTES_MAX);
    assertThat(WireMessage.parse(fits).id().hex()).isEqualTo(ID);
    assertThatThrownBy(() -> WireMessage.parse(RowBuffer.key(fits, new byte[] {8, 1})))
        .hasMessageContaining("65474");
  }

  @Test
  void readTimestamp_secondsOrNanoseconds_returnsInstant() {
    assertThat(Timestamps.read(1_700_000_000).toString()).isEqualTo("2023-11-14T22:13:20Z");
    assertThat(Timestamps.read(Timestamps.of(1_700_000_000_123L, 0.5)).toString())
        .isEqualTo("2023-11-14T22:13:20.123500Z");
  }
}
