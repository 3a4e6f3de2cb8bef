package dev.pleach.mvds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the exception of a listener in a process whose SLF4J has no provider. */
@Tag("long")
class SubscriberTest {
  private static final String BUG = "a bug in the listener";

  @Test
  void listener_throwsTwice_isPrintedOnce() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                System.getProperty("jdk.module.path", "")
                    + File.pathSeparator
                    + System.getProperty("java.class.path"),
                SubscriberTest.class.getName())
            .redirectErrorStream(true)
            .start();

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output).containsOnlyOnce(BUG);
  }

  public static void main(String[] args) {
    Subscriber subscriber =
        new Subscriber(
            VirtualPeer.GROUP,
            0,
            message -> {},
            VirtualPeer.newScheduler(),
            after -> List.of(),
            closed -> {});
    for (int i = 0; i < 2; i++) {
      subscriber.notifyListener(
          listener -> {
            throw new IllegalStateException(BUG);
          });
    }
  }
}
