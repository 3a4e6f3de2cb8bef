package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.Main;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that non-ASCII characters are preserved or rejected when the program is started directly
 * without a locale, as by cron. The scripts write the characters in octal, so the tests do not
 * depend on their own locale.
 */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
class NonAsciiWithoutLocaleTest {
  private static final String ZOE = "$(printf 'Zo\\303\\253')";
  private static final String ZOUE = "$(printf 'Zo\\303\\274')";

  @TempDir private static Path folder;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    node = NodeProcess.start(folder.resolve("n"), folder.resolve("log"), List.of("--no-p2p"));
    node.client().call("database/create", Json.node("private", false));
    node.client().call("collection/create", Json.node("collection", "notes"));
  }

  @AfterAll
  static void tearDown() {
    node.close();
  }

  /** The result of a shell script in which {@code pleach} runs the program. */
  private record ShellResult(int exitCode, String output) {}

  private static ShellResult shell(String script) throws IOException, InterruptedException {
    String program =
        "pleach() { \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp \"$CP\" "
            + Main.class.getName()
            + " \"$@\"; }\n";
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", program + script)
            .directory(folder.toFile())
            .redirectErrorStream(true);
    shell.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    shell.environment().put("CP", System.getProperty("java.class.path"));
    shell.environment().put("HTTP", node.http());
    shell.environment().put("LC_ALL", "C");
    Process process = shell.start();
    process.getOutputStream().close();
    byte[] output = process.getInputStream().readAllBytes();
    return new ShellResult(process.waitFor(), new String(output, StandardCharsets.UTF_8));
  }

  private static ShellResult client(String arguments) throws IOException, InterruptedException {
    return shell("export LC_ALL=C.UTF-8; pleach client --http $HTTP doc " + arguments);
  }

  @Test
  void argument_withoutLocale_isRejectedWithTheRemedy() throws IOException, InterruptedException {
    ShellResult result = shell("pleach client --http $HTTP doc delete notes \"" + ZOE + "\"");
    assertThat(result.exitCode()).as(result.output()).isEqualTo(2);
    assertThat(result.output()).contains("LC_ALL=C.UTF-8").hasLineCount(1);
  }

  @Test
  void argument_utf8Locale_isPreserved() throws IOException, InterruptedException {
    ShellResult inserted = client("insert notes '{\"_id\":\"'\"" + ZOE + "\"'\"}'");
    assertThat(inserted.output()).contains("[\"Zo\u00eb\"]");
    ShellResult deleted = client("delete notes '{\"_id\":\"'\"" + ZOUE + "\"'\"}'");
    assertThat(deleted.output()).contains("\"deletedCount\":0");
    assertThat(client("find notes").output()).isEqualTo("{\"_id\":\"Zo\u00eb\"}\n");
  }

  @Test
  void argumentAndInput_notUtf8_areRejectedWithTheRemedy()
      throws IOException, InterruptedException {
    ShellResult argument = client("insert notes \"$(printf '{\"_id\":\"Zo\\353\"}')\"");
    assertThat(argument.exitCode()).as(argument.output()).isEqualTo(2);
    assertThat(argument.output()).contains("cannot read as UTF-8", "@FILE").hasLineCount(1);
    ShellResult input =
        shell("printf '{\\n\"_id\":\"Zo\\353\"}' | pleach client --http $HTTP doc insert notes -");
    assertThat(input.exitCode()).as(input.output()).isEqualTo(2);
    assertThat(input.output()).contains("is not UTF-8", "iconv").hasLineCount(1);
  }

  @Test
  void arguments_fromJavaArgumentFile_arePreservedOrRejected()
      throws IOException, InterruptedException {
    String script =
        "printf '%s\\n' -cp \"\\\"$CP\\\"\" "
            + Main.class.getName()
            + " \""
            + ZOE
            + "\" > words; \"$JAVA\" @words";
    assertThat(shell(script).output()).contains("LC_ALL=C.UTF-8").hasLineCount(1);
    assertThat(shell("export LC_ALL=C.UTF-8; " + script).output()).contains("'Zo\u00eb'");
  }

  /**
   * Java would otherwise create a folder with question marks in its name, next to the intended
   * folder.
   */
  @Test
  void dataDirectory_nameNotEncodable_isRejected() throws IOException, InterruptedException {
    for (String script :
        List.of(
            "pleach start --no-p2p --data \"" + ZOE + "\"",
            "mkdir \"" + ZOE + "\"; cd \"" + ZOE + "\"; pleach start --no-p2p --data x")) {
      ShellResult result = shell(script);
      assertThat(result.exitCode()).as(result.output()).isEqualTo(2);
      assertThat(result.output()).contains("LC_ALL=C.UTF-8").hasLineCount(1);
    }
    try (Stream<Path> all = Files.list(folder)) {
      assertThat(all.filter(path -> path.toString().contains("??"))).isEmpty();
    }
  }

  /**
   * The data is found both by the correct path from any directory, and by the old relative path
   * from inside the folder.
   */
  @Tag("long")
  @Test
  @Tag("extended")
  void dataDirectory_misplacedByEarlierRelease_isFound() throws IOException, InterruptedException {
    Path misplaced = Files.createDirectories(folder.resolve("old/Zo??"));
    Store store = RocksStores.open(RocksStoreOptions.of(misplaced.resolve("x")));
    store.close();
    for (String script :
        List.of(
            "export LC_ALL=C.UTF-8; pleach verify --data \"old/" + ZOE + "/x\"",
            "mkdir \"old/" + ZOE + "\"; cd \"old/" + ZOE + "\"; pleach verify --data x")) {
      ShellResult result = shell(script);
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(result.output()).contains("the data is in '" + misplaced.toRealPath() + "/x'");
    }
    shell("mkdir \"old/" + ZOE + "/x\""); // data at the correct path takes precedence
    ShellResult result = shell("export LC_ALL=C.UTF-8; pleach verify --data \"old/" + ZOE + "/x\"");
    assertThat(result.output()).contains("is not the data directory of a node").hasLineCount(1);
  }

  /**
   * The launcher runs the Java in {@code JAVA_HOME}, which here is a stub that prints its locale.
   */
  @Test
  void launcher_withoutLocale_setsUtf8Locale() throws IOException, InterruptedException {
    String tree =
        "mkdir -p t/node/target t/java/bin; touch t/pom.xml; cp \"$ROOT/pleach\" t\n"
            + "mkdir -p t/packaging/dist/src\n"
            + "cp -R \"$ROOT/packaging/dist/src/launcher\" t/packaging/dist/src\n"
            + "touch t/node/target/pleach-node.jar t/node/target/pleach-built\n"
            + "printf '#!/bin/sh\\nlocale charmap' > t/java/bin/java; chmod +x t/java/bin/java\n";
    String root = "ROOT=" + System.getProperty("pleach.root") + "\n";
    ShellResult result = shell(root + tree + "JAVA_HOME=$PWD/t/java ./t/pleach start");
    assertThat(result.output()).isEqualTo("UTF-8\n");
  }
}
