package dev.pleach.replica.internal.feature.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.member.InviteSecret;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a backup is split exactly when a reader would reject its single manifest. */
class ArchiveCapacityTest {
  @ParameterizedTest
  @CsvSource({
    "false, 16384, true",
    "false, 16385, false",
    "true, 15648, true",
    "true, 15649, false"
  })
  void fits_atTheLimit_agreesWithTheReader(boolean isPrivate, int count, boolean fits) {
    List<DatabaseId> databases = new ArrayList<>();
    Map<DatabaseId, InviteSecret> invites = new HashMap<>();
    for (int i = 0; i < count; i++) {
      byte[] id = Digest.sha256(ByteBuffer.allocate(4).putInt(i).array()).bytes();
      databases.add(isPrivate ? DatabaseId.closed(id) : DatabaseId.of(id));
      if (isPrivate) {
        invites.put(databases.get(i), InviteSecret.of(id));
      }
    }
    Optional<Cid> last = Optional.of(Cid.ofDagCbor(new byte[1]));
    var manifest =
        new ArchiveFormat.Manifest(
            last, count, 20, databases, count, invites, ArchiveVersion.CURRENT, Map.of(), Set.of());

    assertThat(ArchiveFormat.fits(databases, invites)).isEqualTo(fits);
    assertThat(ArchiveFormat.Manifest.decode(manifest.encode()).refusal().isEmpty())
        .isEqualTo(fits);
  }
}
