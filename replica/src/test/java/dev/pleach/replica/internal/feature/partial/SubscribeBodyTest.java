package dev.pleach.replica.internal.feature.partial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import dev.pleach.replica.Coverage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compares the encoding with bytes that were written from docs/spec/wire.md. */
class SubscribeBodyTest {
  private static Value.ByteString bytes(String hex) {
    return ScanMessages.bytes(Hex.parse(hex.replace(" ", "")));
  }

  private static void assertEncoding(
      Optional<ScanMessages.Request> request, Optional<ScanMessages.Answer> answer, String hex) {
    var body = new SubscribeBody(2, Optional.empty(), 1, Coverage.COMPLETE, false, request, answer);
    assertThat(body.encode()).isEqualTo(bytes(hex));
    assertThat(SubscribeBody.decode(bytes(hex))).contains(body);
  }

  @Test
  void encode_noScan_hasTheItemsOfEarlierReleases() {
    assertEncoding(Optional.empty(), Optional.empty(), "84 02 f6 01 00");
  }

  @Test
  void encode_scanRequest_appendsTheCursorAndTheMaximum() {
    var request = new ScanMessages.Request(bytes("aa"), 32, false);

    assertEncoding(Optional.of(request), Optional.empty(), "87 02 f6 01 00 f4 82 41aa 1820 f6");
  }

  @Test
  void encode_scanAnswer_appendsThePageAndTheState() {
    var state = new ScanMessages.State(bytes("bb"), bytes("cc"), bytes(""));
    var answer = new ScanMessages.Answer(bytes("aa"), true, 3, 4, state);

    assertEncoding(
        Optional.empty(),
        Optional.of(answer),
        "87 02 f6 01 00 f4 f6 87 41aa f5 03 04 41bb 41cc 40");
  }

  @Test
  void decode_cursorExceedsTheLimit_returnsEmpty() {
    assertThat(
            SubscribeBody.decode(bytes("87 02 f6 01 00 f4 82 5881" + "00".repeat(129) + "01 f6")))
        .isEmpty();
  }
}
