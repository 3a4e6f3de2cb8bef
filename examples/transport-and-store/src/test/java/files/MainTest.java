package files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the example program syncs notes and retains them between runs. */
class MainTest {
  @Test
  void notesOfAlice_reachBob_andSurviveARestart(@TempDir Path folder) throws Exception {
    assertThat(Main.writeAndSync(folder, "water the hedge")).containsExactly("water the hedge");
    assertThat(Main.writeAndSync(folder, "cut it"))
        .containsExactlyInAnyOrder("water the hedge", "cut it");
  }
}
