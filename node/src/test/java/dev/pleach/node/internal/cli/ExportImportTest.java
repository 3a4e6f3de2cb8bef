package dev.pleach.node.internal.cli;

import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands {@code export} and {@code import} with real data directories. */
@Tag("integration")
class ExportImportTest {
  @TempDir private Path folder;
  private String address = "";

  @BeforeEach
  void write() {
    address =
        withPleach(
            folder.resolve("one"),
            pleach -> {
              Database database = ApiBridge.createDatabase(pleach);
              Collection todos = database.createCollection("todos");
              for (int i = 0; i < 30; i++) {
                todos.insertOne(Document.of("_id", "t" + i).with("n", i));
                todos.updateOne(Filter.eq("_id", "t" + i), Update.inc("n", 1));
              }
              ApiBridge.createDatabase(pleach)
                  .createCollection("others")
                  .insertOne(Document.of("_id", "x"));
              return database.address();
            });
  }

  private static <T> T withPleach(Path data, Function<Pleach, T> action) {
    DataDirectory directory = DataDirectory.of(data);
    try (Store store = directory.openStore();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, directory.keys()).build())) {
      return action.apply(pleach);
    }
  }

  private static String root(Path data) {
    return withPleach(
        data, pleach -> pleach.replica().roots().toCompletableFuture().join().toString());
  }

  private Path archive(String... more) {
    Path file = folder.resolve("archive.car");
    String[] args = {"export", "--data", folder.resolve("one").toString(), "-o", file.toString()};
    String[] all = Arrays.copyOf(args, args.length + more.length);
    System.arraycopy(more, 0, all, args.length, more.length);
    CommandRun run = CommandRun.of(all);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.messages()).contains("100 %");
    assertThat(run.values()).hasSize(1);
    return file;
  }

  private CommandRun importInto(String data, Path file) {
    return CommandRun.of(
        "import", "--data", folder.resolve(data).toString(), "-i", file.toString());
  }

  @Test
  void verifyArchive_countsTheDocuments_andRejectsATruncatedFile() throws IOException {
    Path file = archive();
    CommandRun run = CommandRun.of("verify", "--archive", file.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.values().get(0).findValue("todos").asLong()).isPositive();

    byte[] bytes = Files.readAllBytes(file);
    Path truncated =
        Files.write(folder.resolve("truncated"), Arrays.copyOf(bytes, bytes.length - 10));
    assertThat(CommandRun.of("verify", "--archive", truncated.toString()).exitCode()).isNotZero();
  }

  @Test
  void export_severalArchivesIntoAFolder_verifiesAndImportsOnlyTheCompleteFolder()
      throws IOException {
    Path backup = Files.createDirectory(folder.resolve("archive.car"));
    archive("--databases-per-archive", "1");

    CommandRun verified = CommandRun.of("verify", "--archive", backup.toString());
    assertThat(verified.exitCode()).as(verified.messages()).isZero();
    assertThat(verified.values().get(0).findValue("todos").asLong()).isEqualTo(30);
    assertThat(importInto("two", backup).values().get(0).path("databases").asInt()).isEqualTo(2);
    assertThat(root(folder.resolve("two"))).isEqualTo(root(folder.resolve("one")));

    List<String> names = Files.readAllLines(backup.resolve("backup.index"));
    assertThat(names).hasSize(3);
    CommandRun part = importInto("three", backup.resolve(names.get(1)));
    assertThat(part.exitCode()).isNotZero();
    assertThat(part.messages()).contains("only 1 of its 3 archives");
    Files.delete(backup.resolve(names.get(2)));
    assertThat(CommandRun.of("verify", "--archive", backup.toString()).exitCode()).isNotZero();
    assertThat(importInto("four", backup).messages()).contains(names.get(2) + " is missing");
    assertThat(folder.resolve("four")).doesNotExist();
  }

  @Test
  void import_onceOrTwice_restoresEqualRoots() {
    Path file = archive();
    for (int round = 0; round < 2; round++) {
      CommandRun run = importInto("two", file);
      assertThat(run.exitCode()).as(run.messages()).isZero();
      JsonNode result = run.values().get(0);
      assertThat(result.path("databases").asInt()).isEqualTo(2);
      assertThat(result.path("added").asLong())
          .isEqualTo(round == 0 ? result.path("blocks").asLong() : 0);
    }
    assertThat(root(folder.resolve("two"))).isEqualTo(root(folder.resolve("one")));
    assertThat(CommandRun.of("verify", "--data", folder.resolve("two").toString()).exitCode())
        .isZero();
    List<Document> todos =
        withPleach(
            folder.resolve("two"),
            pleach -> {
              Database found =
                  pleach.databases().stream()
                      .filter(database -> database.address().equals(address))
                      .findFirst()
                      .orElseThrow();
              return found.collection("todos").find(Filter.all()).toList();
            });
    assertThat(todos).hasSize(30);
  }

  @Test
  void export_oneDatabase_containsOnlyThatDatabase() {
    Path file = archive("--database", address);
    CommandRun run = importInto("two", file);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.values().get(0).path("databases").asInt()).isEqualTo(1);
    assertThat(run.values().get(0).path("documents").asInt()).isEqualTo(31);
  }

  @Test
  void export_whileNodeRuns_containsAllData() {
    Path file = withPleach(folder.resolve("one"), pleach -> archive());
    assertThat(importInto("two", file).exitCode()).isZero();
    assertThat(root(folder.resolve("two"))).isEqualTo(root(folder.resolve("one")));
  }

  /** The original device and its keys are lost, and other devices are set up from its archive. */
  @Test
  void import_privateDatabase_isReadableAndWritableOnEveryRestoredDevice() {
    String privateAddress =
        withPleach(
            folder.resolve("one"),
            pleach -> {
              Database database = ApiBridge.createPrivateDatabase(pleach, "Alice");
              database.createCollection("plans").insertOne(Document.of("_id", "hedge"));
              return database.address();
            });
    Path first = archive("--database", privateAddress);
    Path kept = first.resolveSibling("kept.car");
    assertThat(first.toFile().renameTo(kept.toFile())).isTrue();
    Path running =
        withPleach(folder.resolve("one"), pleach -> archive("--database", privateAddress));
    for (String restored : List.of("two", "three", "four")) {
      CommandRun run = importInto(restored, restored.equals("four") ? running : kept);
      assertThat(run.exitCode()).as(run.messages()).isZero();
      Database database =
          withPleach(folder.resolve(restored), pleach -> restored(pleach, restored));
      assertThat(database.id().address()).isEqualTo(privateAddress);
    }
  }

  private static Database restored(Pleach pleach, String text) {
    Database database = pleach.databases().get(0);
    Collection plans = database.awaitCollection("plans", Duration.ofSeconds(30));
    plans.insertOne(Document.of("_id", text));
    assertThat(plans.find(Filter.all()).toList()).hasSize(2);
    assertThat(database.members().self().orElseThrow().role()).contains(Role.OWNER);
    return database;
  }

  @Test
  void import_truncatedArchive_failsAndResumesWithCompleteArchive() throws IOException {
    Path file = archive();
    byte[] complete = Files.readAllBytes(file);
    Path truncated = folder.resolve("cut.car");
    Files.write(truncated, Arrays.copyOf(complete, complete.length * 2 / 3));
    CommandRun refused = importInto("two", truncated);
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.commandMessages()).hasSize(1);
    assertThat(refused.output()).isEmpty();
    CommandRun run = importInto("two", file);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(root(folder.resolve("two"))).isEqualTo(root(folder.resolve("one")));
  }

  @Test
  void importAndExport_invalidInput_areRejected() throws IOException {
    Path file = folder.resolve("garbage.car");
    Files.write(file, "this is no archive".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    CommandRun refused = importInto("two", file);
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.commandMessages()).hasSize(1);
    assertThat(folder.resolve("two")).doesNotExist();
    CommandRun absent = importInto("two", folder.resolve("absent.car"));
    assertThat(absent.exitCode()).isEqualTo(2);
    assertThat(absent.commandMessages()).hasSize(1);
    CommandRun noData =
        CommandRun.of(
            "export", "--data", folder.resolve("nowhere").toString(), "-o", file.toString());
    assertThat(noData.exitCode()).isEqualTo(2);
    CommandRun unknown =
        CommandRun.of(
            "export",
            "--data",
            folder.resolve("one").toString(),
            "-o",
            file.toString(),
            "--database",
            "pleach1" + "a".repeat(53));
    assertThat(unknown.exitCode()).isEqualTo(2);
    assertThat(unknown.commandMessages()).hasSize(1);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void export_newFileWhileNodeRuns_isForItsOwnerOnly() throws IOException {
    for (String[] options : List.of(new String[0], new String[] {"--database", address})) {
      Path file = withPleach(folder.resolve("one"), pleach -> archive(options));
      assertThat(Files.getPosixFilePermissions(file)).isEqualTo(fromString("rw-------"));
      Files.delete(file);
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void export_intoAFolder_isForItsOwnerOrKeepsTheModeOfThePreviousBackup() throws IOException {
    Path backup = Files.createDirectory(folder.resolve("archive.car"));
    for (String expected : List.of("rw-------", "rw-r-----")) {
      archive("--databases-per-archive", "1");
      List<String> names = new ArrayList<>(Files.readAllLines(backup.resolve("backup.index")));
      names.add("backup.index");
      for (String name : names) {
        Path file = backup.resolve(name);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(fromString(expected));
        Files.setPosixFilePermissions(file, fromString("rw-r-----"));
      }
    }
  }
}
