package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.node.docs.ReferenceFile;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates clients from the published OpenAPI file, and uses the clients against real nodes.
 *
 * <p>The tests need Node 26 and Python 3.15 with venv, and the generators that .ci/interop-setup
 * installs.
 */
@Tag("interop")
@Tag("extended")
class GeneratedClientsTest {
  private static final Path ROOT = ReferenceFile.ROOT.toAbsolutePath();
  private static final Path NODE = ROOT.resolve("target/interop/bin/node");
  private static final Path PYTHON = ROOT.resolve("target/openapi-python/bin/python");
  private static final Path MODULES = ROOT.resolve("node/src/test/js/node_modules");
  private static final Path GENERATOR = ROOT.resolve("target/interop/openapi-generator-cli.jar");
  private static final String TOKEN = "the-token-of-the-http-api";
  private static final String HOST_SECRET = "the-secret-of-the-hosting-node";

  @TempDir private Path folder;

  @Test
  void pythonClient_runningNode_readsWholeListsAndReportsFailures() throws Exception {
    assumeTrue(
        Files.isExecutable(PYTHON.resolveSibling("openapi-python-client")),
        "openapi-python-client is not installed: run .ci/interop-setup");
    copy("docs/reference/openapi.json", "node/src/test/python/use_client.py");
    run(
        PYTHON,
        "-m openapi_python_client generate --path openapi.json --meta none"
            + " --output-path pleach_client --fail-on-warning");

    try (NodeProcess node = start("node", "--no-p2p")) {
      run(PYTHON, "use_client.py http://%s %s".formatted(node.http(), TOKEN));
    }
  }

  @Test
  void typeScriptClient_everyRoute_compilesAndMatchesResponseSchema() throws Exception {
    assumeTrue(
        Files.isExecutable(NODE) && Files.isDirectory(MODULES.resolve("openapi-typescript")),
        "openapi-typescript is not installed: run .ci/interop-setup");
    copy(
        "docs/reference/openapi.json",
        "node/src/test/js/openapi/client.mts",
        "node/src/test/js/openapi/validation.mts");
    Path link = Files.createSymbolicLink(folder.resolve("node_modules"), MODULES);
    run(NODE, "node_modules/.bin/openapi-typescript openapi.json -o pleach.mts");
    run(NODE, "node_modules/.bin/tsc --strict --skipLibCheck --module nodenext client.mts");

    Path storage = Files.createDirectory(folder.resolve("storage"));
    String network = "--listen /ip4/127.0.0.1/tcp/0 --transport libp2p,MDNS=false";
    try (NodeProcess node =
            start("node", network, "--via", "folder:" + storage, "--host-for", HOST_SECRET);
        NodeProcess host =
            start("host", network + " --topic garden-topic", "--host-for", HOST_SECRET)) {
      run(
          NODE,
          "client.mjs http://%s http://%s %s %s"
              .formatted(node.http(), host.http(), TOKEN, HOST_SECRET));
    }
    Files.delete(link); // JUnit warns about a link that leaves the temporary folder.
  }

  @Test
  void javaClient_printedCommand_transfersContentAndKeepsTheSortOrder() throws Exception {
    assumeTrue(
        Files.exists(GENERATOR), "OpenAPI Generator is not installed: run .ci/interop-setup");
    copy("docs/reference/openapi.json", "node/src/test/openapi/UseClient.java");
    Files.copy(GENERATOR, folder.resolve("generator.jar"));
    String guide = Files.readString(ROOT.resolve("docs/how-to/http-clients.md"));
    String printed =
        guide.split("openapi-generator-cli ", 2)[1].split("\n```", 2)[0].replaceAll("\\\\\n *", "");
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    run(java, "-jar generator.jar " + printed);
    run(
        ROOT.resolve("mvnw"),
        "-q dependency:copy-dependencies -DoutputDirectory=lib -DincludeScope=compile");
    run(
        java.resolveSibling("javac"),
        "-encoding UTF-8 -d out -cp lib/* -sourcepath src/main/java UseClient.java");

    try (NodeProcess node = start("node", "--no-p2p")) {
      run(java, "-cp out:lib/* UseClient http://%s %s".formatted(node.http(), TOKEN));
    }
  }

  private NodeProcess start(String name, String options, String... more) {
    List<String> all = new ArrayList<>(words(options + " --http-token " + TOKEN));
    all.addAll(List.of(more));
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), all);
  }

  private void copy(String... files) throws IOException {
    for (String file : files) {
      Files.copy(ROOT.resolve(file), folder.resolve(Path.of(file).getFileName()));
    }
  }

  private void run(Path program, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(words(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder
        .environment()
        .put("PATH", program.getParent() + File.pathSeparator + System.getenv("PATH"));
    builder.environment().put("no_proxy", "127.0.0.1");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s%n%s", arguments, output).isZero();
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }
}
