package files;

import dev.pleach.port.PeerId;
import dev.pleach.transport.MessageCarrier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Carries messages as files in a shared folder, which has one inbox folder for each peer. */
public final class FolderCarrier implements MessageCarrier {
  private final Path folder;
  private ScheduledExecutorService poller;

  public FolderCarrier(Path folder) {
    this.folder = folder;
  }

  @Override
  public void open(PeerId self, Receiver receiver) throws IOException {
    poller = Executors.newSingleThreadScheduledExecutor();
    Path inbox = Files.createDirectories(folder.resolve(self.toString()));
    poller.scheduleWithFixedDelay(() -> poll(inbox, receiver), 0, 5, TimeUnit.MILLISECONDS);
  }

  private void poll(Path inbox, Receiver receiver) {
    try (Stream<Path> files = Files.list(inbox)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".msg")).sorted().toList()) {
        if (Files.size(file) <= messageBytesMax()) {
          receiver.receive(Files.readAllBytes(file));
        }
        Files.delete(file);
      }
    } catch (IOException e) {
      receiver.fail(e);
    }
  }

  @Override
  public void send(PeerId to, byte[] message) throws IOException {
    Path file = Files.write(folder.resolve(to + "/" + System.nanoTime()), message);
    Files.move(file, Path.of(file + ".msg"), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws InterruptedException {
    poller.shutdown();
    poller.awaitTermination(1, TimeUnit.SECONDS);
  }
}
