package dev.pleach.replica.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Hex;
import dev.pleach.port.PeerAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the encoding of {@link Announcement}. */
class AnnouncementTest {
  /** Earlier releases send only the first form. */
  @ParameterizedTest
  @CsvSource({"820181622f61, true", "830181622f6101, false"})
  void announcement_saysWhetherItAsksForAnswers(String hex, boolean isAsking) {
    Announcement said = new Announcement(List.of(new PeerAddress("/a")), isAsking);

    assertThat(Hex.format(said.encode())).isEqualTo(hex);
    assertThat(Announcement.decode(Hex.parse(hex))).contains(said);
  }
}
