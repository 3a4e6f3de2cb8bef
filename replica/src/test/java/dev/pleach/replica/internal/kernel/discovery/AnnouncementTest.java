package dev.pleach.replica.internal.kernel.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Hex;
import dev.pleach.port.PeerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the encoding of {@link Announcement}. */
class AnnouncementTest {

  @ParameterizedTest
  @CsvSource({"820181622f61, true", "830181622f6101, false"})
  void encode_withAndWithoutReplyRequest_matchesBytesAndDecodes(String hex, boolean requestsReply) {
    Announcement announcement = new Announcement(List.of(new PeerAddress("/a")), requestsReply);

    assertThat(Hex.format(announcement.encode())).isEqualTo(hex);
    assertThat(Announcement.decode(Hex.parse(hex))).contains(announcement);
  }

  /** Peers of protocol level 1 must be found, so that the refusal can be reported. */
  @Test
  void decode_furtherItem_isIgnored() {
    assertThat(Announcement.decode(Hex.parse("840181622f610001")))
        .contains(new Announcement(List.of(new PeerAddress("/a")), true));
  }
}
