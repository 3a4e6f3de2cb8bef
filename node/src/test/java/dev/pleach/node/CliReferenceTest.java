package dev.pleach.node;

import dev.pleach.node.docs.CliPage;
import dev.pleach.node.docs.ReferenceFile;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CliReferenceTest {
  @Test
  void page_currentCommands_isUpToDate() throws IOException {
    String expected = CliPage.render(Main.commandLine("--help").getCommandSpec());

    new ReferenceFile("cli.md").assertOrUpdateAfterIntroduction(expected);
  }
}
