package dev.pleach.node.internal.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.cli.console.ProgressLine;
import dev.pleach.node.internal.cli.options.ArchivePassword;
import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.Store;
import dev.pleach.port.support.internal.RetryingFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Proves that a backup restores, by restoring the backup into a temporary directory. */
final class ArchiveCheck {
  private ArchiveCheck() {}

  /** Prints the result as JSON. Returns the exit code, which is 1 if something is missing. */
  static int run(Path archive, ArchivePassword password, PasswordOptions defaults)
      throws IOException {
    if (!Files.isRegularFile(archive) && !Files.isDirectory(archive)) {
      throw new Failures.BadInputException("no file '" + archive + "'");
    }
    Path temporary = Files.createTempDirectory("pleach-verify-");
    try (InputStream file = ApiBridge.openBackup(archive)) {
      InputStream in = password.decrypt(file, defaults);
      DataDirectory plain = DataDirectory.of(temporary.resolve("data"));
      DataDirectory directory = password.password().map(plain::withPassword).orElse(plain);
      try (Store store = directory.openStore();
          Pleach pleach = Pleach.open(PleachOptions.builder(store, directory.keys()).build())) {
        return report(pleach, pleach.restore(in, new ProgressLine("restored")));
      }
    } finally {
      try (Stream<Path> files = Files.walk(temporary)) {
        RetryingFiles.deleteAll(files.sorted(Comparator.reverseOrder()).toList());
      }
    }
  }

  private static JsonNode describe(Database database) {
    Map<String, Long> counts = new TreeMap<>();
    database
        .localCollections()
        .forEach(name -> counts.put(name, database.collection(name).countDocuments()));
    return Json.node("name", database.name().orElse(""), "collections", counts);
  }

  private static int report(Pleach pleach, RestoreResult restored) throws IOException {
    List<String> findings = new ArrayList<>(restored.warnings());
    List<JsonNode> databases = new ArrayList<>();
    ApiBridge.forEachDatabase(pleach, restored.databases(), one -> databases.add(describe(one)));
    // A backup of the restored data reports the missing attachments.
    pleach
        .backup(
            OutputStream.nullOutputStream(),
            BackupOptions.defaults().withProgress(new ProgressLine("checked")))
        .warnings()
        .stream()
        .filter(warning -> warning.startsWith("the archive lacks attachments"))
        .forEach(findings::add);
    StandardOutput.printLine(
        Json.object(
            "ok",
            findings.isEmpty(),
            "blocks",
            restored.blocks(),
            "documents",
            restored.documents(),
            "databases",
            databases,
            "findings",
            findings));
    return findings.isEmpty() ? 0 : 1;
  }
}
