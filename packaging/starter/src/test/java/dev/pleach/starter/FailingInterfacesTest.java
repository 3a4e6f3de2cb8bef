package dev.pleach.starter;

import static net.bytebuddy.matcher.ElementMatchers.nameMatches;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.ExceptionMethod;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests Pleach and its libraries in a JVM whose {@link NetworkInterface} throws, as on some Android
 * devices.
 */
@Tag("integration")
@Tag("long")
@Tag("extended")
class FailingInterfacesTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "getNetworkInterfaces, java.lang.NullPointerException",
    "getNetworkInterfaces, java.net.SocketException",
    "getBy(InetAddress|Name|Index)|getInterfaceAddresses|isUp, java.lang.NullPointerException"
  })
  void open_interfacesThrow_opensAndSyncs(String methods, Class<? extends Throwable> failure)
      throws Exception {
    Path patch = folder.resolve("patch");
    Path log = folder.resolve("log");
    new ByteBuddy()
        .redefine(NetworkInterface.class)
        .method(nameMatches(methods))
        .intercept(ExceptionMethod.throwing(failure))
        .make()
        .saveIn(patch.toFile());

    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--patch-module=java.base=" + patch,
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(child.waitFor(3, TimeUnit.MINUTES)).as("the program ends").isTrue();
      assertThat(child.exitValue()).as(Files.readString(log)).isZero();
      assertThat(log).content().doesNotContain("Exception in thread");
    } finally {
      child.destroyForcibly();
    }
  }

  /** Syncs two nodes. A wildcard address is the only listen address that needs the interfaces. */
  static final class Program {
    public static void main(String[] args) {
      System.setProperty("java.vm.name", "Dalvik"); // Netty detects Android by this name.
      try (Pleach alice =
              Pleach.open(
                  Path.of(args[0], "alice"), options -> options.listen("/ip4/0.0.0.0/tcp/0"));
          Pleach bob = Pleach.open(Path.of(args[0], "bob"), options -> options.listen())) {
        Database database = ApiBridge.createDatabase(alice);
        database.createCollection("todos");
        bob.join(database.invite().link()).awaitCollection("todos", Duration.ofMinutes(1));
      }
    }
  }
}
