package dev.pleach.node.internal.cli;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.cli.options.ArchivePassword;
import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.cli.options.StoreSelection;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoreCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code pleach verify}, which checks a data directory or an archive. */
@Command(
    name = "verify",
    description = {
      "Checks every hash, signature and invariant of a node's store. The node must be stopped, unless the store is PostgreSQL.",
      "With --archive, restores a backup into a temporary directory instead, and lists what the backup contains and lacks.",
      "In the result, 'documents' includes deleted and internal documents."
    })
public final class VerifyCommand implements Callable<Integer> {
  @Option(names = "--data", paramLabel = "DIR", description = "The data directory.")
  private @Nullable Path data;

  @Option(
      names = "--archive",
      paramLabel = "PATH",
      description = "The file or the folder of the backup to check.")
  private @Nullable Path archive;

  @Mixin private StoreSelection storeSelection = new StoreSelection();
  @Mixin private PasswordOptions passwordOptions = new PasswordOptions();
  @Mixin private ArchivePassword archivePassword = new ArchivePassword();

  private long lastPrintedBlocks;

  private void printProgress(long blocks) {
    if (blocks != lastPrintedBlocks) {
      lastPrintedBlocks = blocks;
      System.err.println("checked " + blocks + " blocks");
    }
  }

  @Override
  public Integer call() throws IOException {
    if (archive != null && data == null) {
      return ArchiveCheck.run(archive, archivePassword, passwordOptions);
    }
    if (data == null || archive != null) {
      throw new Failures.BadInputException("give either --data DIR or --archive FILE");
    }
    try (Store store = storeSelection.opener(passwordOptions.open(data)).openExisting()) {
      StoreCheck.Report report = StoreCheck.run(store, this::printProgress);
      StandardOutput.printLine(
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
