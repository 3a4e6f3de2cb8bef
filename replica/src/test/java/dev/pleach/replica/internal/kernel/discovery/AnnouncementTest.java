package dev.pleach.replica.internal.kernel.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Hex;
import dev.pleach.port.PeerAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the encoding of {@link Announcement}. */
class AnnouncementTest {
  /** Earlier releases send only the first two forms. */
  @ParameterizedTest
  @CsvSource({
    "820181622f61, true, false",
    "830181622f6101, false, false",
    "840181622f610001, true, true",
    "840181622f610101, false, true"
  })
  void encode_withAndWithoutReplyRequest_matchesBytesAndDecodes(
      String hex, boolean requestsReply, boolean keepsConnected) {
    Announcement announcement =
        new Announcement(List.of(new PeerAddress("/a")), requestsReply, keepsConnected);

    assertThat(Hex.format(announcement.encode())).isEqualTo(hex);
    assertThat(Announcement.decode(Hex.parse(hex))).contains(announcement);
  }
}
