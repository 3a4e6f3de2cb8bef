package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import dev.pleach.build.manual.ShellJob;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.blobstore.options.CreateContainerOptions;
import org.gaul.s3proxy.nio2blob.TransientNio2BlobStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Syncs two nodes that never run together, with the storage addresses that the manual prints. */
@Tag("integration")
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the printed commands need a POSIX shell")
@Tag("extended")
class RemoteStorageRecipesTest {
  private static final String PAGE = "how-to/sync-folders.md";
  private static final String HTTP = " --http 127.0.0.1:0";

  @TempDir private Path folder;

  @Test
  void bucket_nodesNeverOnlineTogether_sync() throws Exception {
    TransientNio2BlobStore store = new TransientNio2BlobStore();
    store.createContainer("my-bucket", CreateContainerOptions.NONE);
    S3Proxy server =
        S3Proxy.builder()
            .blobStore(store)
            .awsAuthentication(AuthenticationType.AWS_V4, "id", "secret")
            .endpoint(URI.create("http://127.0.0.1:0"))
            .build();
    server.start();
    try (Shell shell = new Shell(folder)) {
      shell.export("AWS_ACCESS_KEY_ID", "id");
      shell.export("AWS_SECRET_ACCESS_KEY", "secret");
      String address =
          CodeBlocks.lines(PAGE, "Buckets").get(1).replace(":9000", ":" + server.getPort());
      assertThat(address).endsWith("endpoint=http://127.0.0.1:" + server.getPort());

      ShellJob alice = shell.start("pleach start --data alice --via '" + address + "'" + HTTP);
      String link = writeAndStop(shell, alice);

      assertJoiningNodeReads(shell, link, address);
    } finally {
      server.stop();
    }
  }

  /** The server's address begins with the name of the bucket, as backup.example.org can. */
  @Test
  @Tag("interop")
  void minio_hostNameBeginsWithTheBucket_syncs() throws IOException {
    try (Shell shell = new Shell(folder)) {
      shell.prependToPath(Repository.root().resolve("target/interop/sync-tools/bin"));
      assumeTrue(shell.has("minio"), "MinIO is missing: run .ci/interop-setup --all");
      shell.export("AWS_ACCESS_KEY_ID", "example");
      shell.export("AWS_SECRET_ACCESS_KEY", "example-secret");
      shell.run("mkdir -p minio/127");
      int port;
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        port = free.getLocalPort();
      }
      // CI=true lets MinIO use the system's disk.
      ShellJob minio =
          shell.start(
              "env MINIO_ROOT_USER=example MINIO_ROOT_PASSWORD=example-secret MINIO_BROWSER=off"
                  + " MINIO_UPDATE=off CI=true minio server --certs-dir certs minio"
                  + " --address 127.0.0.1:"
                  + port);
      String address = "s3://127/notes?endpoint=" + minio.awaitMatch("API: (http\\S+)");

      ShellJob alice = shell.start("pleach start --data alice --via '" + address + "'" + HTTP);
      String link = writeAndStop(shell, alice);

      assertJoiningNodeReads(shell, link, address);
      assertThat(folder.resolve("minio/127/notes/records")).isNotEmptyDirectory();
    }
  }

  @Test
  @Tag("interop")
  void ipfs_nodesShareOneKubo_sync() throws IOException {
    try (Shell shell = new Shell(folder)) {
      shell.prependToPath(Repository.root().resolve("target/interop/bin"));
      assumeTrue(shell.has("ipfs"), "Kubo is missing: run .ci/interop-setup");
      shell.export("IPFS_PATH", folder.resolve("kubo").toString());
      shell.export("IPFS_TELEMETRY", "off");
      // The profile selects free ports on loopback, and no bootstrap peers.
      shell.run("ipfs init --profile test");
      ShellJob kubo = shell.start("ipfs daemon --offline");
      String api = "http://127.0.0.1:" + kubo.awaitMatch("API server listening on \\S+/(\\d+)\n");
      List<String> addresses =
          CodeBlocks.lines(PAGE, "IPFS").stream().map(line -> line.split(" ", 2)[0]).toList();

      String first = addresses.get(0) + "?api=" + api;
      ShellJob alice = shell.start("pleach start --data alice --via '" + first + "'" + HTTP);
      String link = writeAndStop(shell, alice);
      String name = alice.awaitMatch("this device publishes in IPFS as (\\w+)");

      assertJoiningNodeReads(
          shell,
          link,
          addresses.get(2).replace("k51qzi5uqu5d…", name).replace("http://nas:5001", api));
    }
  }

  /** Writes a document, stops the node, and returns the link of the database. */
  private static String writeAndStop(Shell shell, ShellJob node) throws IOException {
    shell.export("PLEACH_HTTP", node.awaitField("http"));
    shell.run(
        """
        pleach client database create --public
        pleach client collection create todos
        pleach client doc insert todos '{"_id": "hedge"}'
        """);
    String link = shell.start("pleach client database share").awaitField("link");
    node.stop();
    return link;
  }

  private static void assertJoiningNodeReads(Shell shell, String link, String address)
      throws IOException {
    ShellJob bob = shell.start("pleach join --data bob --via '" + address + "' " + link + HTTP);
    shell.export("PLEACH_HTTP", bob.awaitField("http"));
    shell.run("pleach client sync");
    assertThat(shell.run("pleach client doc find todos")).isEqualTo("{\"_id\":\"hedge\"}");
  }
}
