package dev.pleach.adapter.libp2p.internal.bytes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Tests that {@link VarintMessageDecoder} rejects very large declared lengths. */
class VarintMessageDecoderTest {
  @Test
  void b10_lengthNearLongMaxValue_isRejectedAsTooLarge() {
    for (String length : new String[] {"ffffffffffffffff7f", "f6ffffffffffffff7f", "8120"}) {
      VarintMessageDecoder messages = new VarintMessageDecoder("message", 4_096);
      messages.add(ByteBuffer.wrap(HexFormat.of().parseHex(length + "00000000000000000000")));
      assertThatThrownBy(messages::next)
          .as(length)
          .isInstanceOf(WireFault.class)
          .matches(fault -> ((WireFault) fault).text().contains("above the limit of 4096"));
    }
  }
}
