package dev.pleach.node.internal.cli;

import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.cli.console.ProgressLine;
import dev.pleach.node.internal.cli.options.ArchivePassword;
import dev.pleach.node.internal.cli.options.EncryptOptions;
import dev.pleach.node.internal.cli.options.StoreSelection;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.Store;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code pleach import}, which imports the documents of a CAR archive into a data
 * directory.
 */
@Command(
    name = "import",
    description = {
      "Imports a backup that 'pleach export' wrote, and joins its databases.",
      "Verifies every hash, signature and rule. The import can be repeated, and"
          + " resumes after an interruption. The data directory is created if needed. No"
          + " node may use the store during the import.",
      "In the result, 'documents' includes deleted and internal documents. An import merges: 'deleted' and 'newer' count the documents that stay deleted, or keep a later version."
    })
public final class ImportCommand implements Callable<Integer> {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int HEADER_READ_AHEAD_BYTES = CarReader.HEADER_BYTES_MAX + 16;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory.")
  private Path data = Path.of("");

  @Mixin private StoreSelection storeSelection = new StoreSelection();
  @Mixin private EncryptOptions encryption = new EncryptOptions();
  @Mixin private ArchivePassword archivePassword = new ArchivePassword();

  @Option(
      names = {"-i", "--input"},
      paramLabel = "PATH",
      description = "The file or the folder of the backup. Default: standard input.")
  private @Nullable Path input;

  @Override
  public Integer call() {
    if (input != null && !Files.isRegularFile(input) && !Files.isDirectory(input)) {
      throw new Failures.BadInputException("no file '" + input + "'");
    }
    try (InputStream in = open()) {
      requireArchive(in);
      return importArchive(in);
    } catch (BackupCipher.CorruptBackupException e) {
      throw new Failures.BadInputException(e.getMessage() + "; import an intact copy");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private InputStream open() throws IOException {
    InputStream in = input == null ? System.in : ApiBridge.openBackup(input);
    return new BufferedInputStream(
        archivePassword.decrypt(in, encryption.passwords()), BUFFER_BYTES);
  }

  /** Validates the archive header, so that no data directory is created for invalid input. */
  private static void requireArchive(InputStream in) throws IOException {
    in.mark(HEADER_READ_AHEAD_BYTES);
    throwIfPresent(CarReader.open(in).refusal());
    in.reset();
  }

  private static void throwIfPresent(Optional<String> reason) {
    if (reason.isPresent()) {
      throw new Failures.BadInputException(reason.get());
    }
  }

  private int importArchive(InputStream in) throws IOException {
    DataDirectory directory = encryption.open(data, archivePassword.password());
    try (Store store = storeSelection.opener(directory).open();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, directory.keys()).build())) {
      RestoreResult result = pleach.restore(in, new ProgressLine("imported"));
      result.warnings().forEach(warning -> System.err.println("pleach: " + warning));
      StandardOutput.printLine(
          Json.object(
              "blocks", result.blocks(),
              "added", result.added(),
              "documents", result.documents(),
              "deleted", result.deleted(),
              "newer", result.newer(),
              "databases", result.databases().size()));
      return 0;
    }
  }
}
