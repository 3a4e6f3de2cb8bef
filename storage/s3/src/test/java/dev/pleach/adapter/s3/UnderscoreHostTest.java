package dev.pleach.adapter.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.port.RemoteStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a host name such as that of a Docker Compose service, in a JVM with its own hosts file. */
@Tag("integration")
@Tag("long")
class UnderscoreHostTest {
  private static final byte[] CONTENT = {1, 2, 3};

  /** Stores the content through the given endpoint. */
  public static void main(String[] arguments) {
    String address = "s3://" + S3ServerFixture.BUCKET + "/a?endpoint=" + arguments[0];
    try (RemoteStorage storage =
        S3StorageProvider.open(address, S3ServerFixture.CREDENTIALS, Path.of("no", "home"))) {
      storage.contents().put(CONTENT);
      System.out.println("on this device: " + storage.contents().isOnThisDevice());
    }
  }

  @Test
  void put_hostNameWithUnderscore_reachesTheBucket(@TempDir Path folder) throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 minio_1\n");
    try (S3ServerFixture server = new S3ServerFixture();
        RemoteStorage storage = server.open("a")) {
      Process client =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  System.getProperty("java.class.path"),
                  UnderscoreHostTest.class.getName(),
                  server.endpoint().replace("127.0.0.1", "minio_1"))
              .redirectErrorStream(true)
              .start();

      assertThat(client.inputReader().lines()).contains("on this device: true");
      assertThat(client.waitFor()).isZero();
      assertThat(storage.contents().get(Digest.sha256(CONTENT))).hasValue(CONTENT);
    }
  }
}
