package dev.pleach.node.internal.cli;

import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.text.Json;
import dev.pleach.port.Store;
import dev.pleach.replica.StoreCheck;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code pleach verify}, which checks the integrity of a data directory. */
@Command(
    name = "verify",
    description =
        "Checks every hash, signature and invariant of a data directory. No node may be"
            + " using the directory.")
public final class VerifyCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory.")
  private Path data = Path.of("");

  @Mixin private PasswordOptions passwordOptions = new PasswordOptions();

  private long lastPrintedBlocks;

  private void printProgress(long blocks) {
    if (blocks != lastPrintedBlocks) {
      lastPrintedBlocks = blocks;
      System.err.println("checked " + blocks + " blocks");
    }
  }

  @Override
  public Integer call() {
    try (Store store = passwordOptions.open(data).openExistingStore()) {
      StoreCheck.Report report = StoreCheck.run(store, this::printProgress);
      Json.print(
          Json.object(
              "ok", report.isSound(),
              "blocks", report.blocks(),
              "signatures", report.signatures(),
              "documents", report.documents(),
              "findings", report.findings(),
              "findingCount", report.findingCount()));
      return report.isSound() ? 0 : 1;
    }
  }
}
