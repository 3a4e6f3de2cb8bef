package dev.pleach.mvds.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;

/** Tests that random messages survive encoding and parsing by {@link WireMessage}. */
@PropertyDefaults(tries = 100)
@Tag("long")
class WirePropertyTest {
  @Property
  void parse_encodedMessage_returnsEqualMessage(
      @ForAll @Size(max = 300) byte[] body,
      @ForAll long time,
      @ForAll @Size(max = 5) byte[] seeds) {
    List<Digest> parents =
        HexFormat.of().formatHex(seeds).chars().mapToObj(WirePropertyTest::digest).toList();
    SigningKey key = SigningKey.ofSeed(Digest.sha256(body).bytes());
    WireMessage message =
        new WireMessage(
                Digest.sha256(seeds), time & Long.MAX_VALUE, body, parents, false, Optional.empty())
            .signed(key);

    WireMessage read = WireMessage.parse(message.encode());

    assertThat(read).usingRecursiveComparison().isEqualTo(message);
    assertThat(read.id()).isEqualTo(message.id());
    assertThat(read.isAuthentic()).isTrue();
  }

  private static Digest digest(int number) {
    return Digest.sha256(new byte[] {(byte) number});
  }
}
