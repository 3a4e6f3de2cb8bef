package dev.pleach.browser.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.Deflater;

/** Watches over what a page has to load. */
final class Size {
  /** The module's size when this was last written, compressed by {@link Deflater} at its best. */
  private static final int NOTED_BYTES = 741_000;

  private static final int GROWTH_PERCENT_MAX = 10;

  private Size() {}

  /** Returns what to say if the module has become much larger than was noted. */
  static Optional<String> growth(Path module) throws IOException {
    int bytes = compressed(Files.readAllBytes(module));
    return bytes <= NOTED_BYTES + NOTED_BYTES / 100 * GROWTH_PERCENT_MAX
        ? Optional.empty()
        : Optional.of(
            module.getFileName()
                + " has "
                + bytes
                + " bytes when it is compressed, more than "
                + GROWTH_PERCENT_MAX
                + "% above the "
                + NOTED_BYTES
                + " that "
                + Size.class.getName()
                + ".NOTED_BYTES has noted. To see what takes the room, run Build with"
                + " -Dpleach.browser.names=true, which keeps the names of functions, and look at the"
                + " module with a tool for WebAssembly, such as twiggy or wasm-objdump; if it is worth"
                + " it, note the new size there.");
  }

  private static int compressed(byte[] bytes) {
    Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION);
    deflater.setInput(bytes);
    deflater.finish();
    byte[] buffer = new byte[1 << 16];
    int length = 0;
    while (!deflater.finished()) {
      length += deflater.deflate(buffer);
    }
    deflater.end();
    return length;
  }
}
