package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of docs/tutorial/sync-two-devices.md on two devices. */
class ShoppingListTest {
  private static final long SECONDS_MAX = 60;

  @TempDir private Path folders;

  @Test
  void run_twoDevicesAddTheSameItem_bothPrintTheSum() throws Exception {
    try (Device alice = new Device(folders.resolve("alice").toString());
        Device bob =
            new Device(
                folders.resolve("bob").toString(), alice.awaitLine("Invite: ").split(" ", 2)[1])) {
      alice.type("milk");
      bob.type("milk");

      String expected = "[{\"_id\":\"milk\",\"count\":2}]";
      assertThat(alice.awaitLine("\"count\":2")).isEqualTo(expected);
      assertThat(bob.awaitLine("\"count\":2")).isEqualTo(expected);
    }
  }

  /** Runs the program on a separate thread, with redirected input and output. */
  private static final class Device implements AutoCloseable {
    private final PipedWriter input = new PipedWriter();
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> program;

    Device(String... args) throws IOException {
      Scanner scanner = new Scanner(new PipedReader(input));
      program =
          CompletableFuture.runAsync(
              () -> ShoppingList.run(args, scanner, output::add), task -> new Thread(task).start());
    }

    void type(String line) throws IOException {
      input.write(line + "\n");
      input.flush();
    }

    /** Returns the next output line that contains the given text. */
    String awaitLine(String text) throws InterruptedException {
      while (true) {
        String line = output.poll(SECONDS_MAX, TimeUnit.SECONDS);
        if (line == null) {
          throw new AssertionError("The program printed no line that contains " + text);
        }
        if (line.contains(text)) {
          return line;
        }
      }
    }

    @Override
    public void close() throws IOException {
      try (input) {
        type("quit");
        program.orTimeout(SECONDS_MAX, TimeUnit.SECONDS).join();
      }
    }
  }
}
