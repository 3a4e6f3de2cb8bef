package dev.pleach.browser.store;

import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A {@link DiskFile} that is backed by a {@link FileChannel}. */
record ChannelFile(FileChannel channel) implements DiskFile {
  private interface Call<T> {
    T run() throws IOException;
  }

  private static <T> T call(Call<T> call) {
    try {
      return call.run();
    } catch (IOException e) {
      throw new StoreException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Opens the files of a store, and creates them if they do not exist. */
  static List<DiskFile> open(Path directory) {
    return PageStore.FILES.stream()
        .<DiskFile>map(
            name ->
                new ChannelFile(
                    call(
                        () ->
                            FileChannel.open(
                                directory.resolve(name),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE))))
        .toList();
  }

  @Override
  public long size() {
    return call(channel::size);
  }

  @Override
  public int read(byte[] into, int from, int length, long position) {
    ByteBuffer buffer = ByteBuffer.wrap(into, from, length);
    return call(
        () -> {
          while (buffer.hasRemaining()
              && channel.read(buffer, position + buffer.position() - from) >= 0) {
            // Reads until the buffer is full or the file ends.
          }
          return buffer.position() - from;
        });
  }

  @Override
  public void write(byte[] bytes, int from, int length, long position) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes, from, length);
    while (buffer.hasRemaining()) {
      int _ = call(() -> channel.write(buffer, position + buffer.position() - from));
    }
  }

  @Override
  public void truncate(long size) {
    FileChannel _ = call(() -> channel.truncate(size));
  }

  @Override
  public void flush() {
    call(
        () -> {
          channel.force(false);
          return true;
        });
  }

  @Override
  public void close() {
    call(
        () -> {
          channel.close();
          return true;
        });
  }
}
