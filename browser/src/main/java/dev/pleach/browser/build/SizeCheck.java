package dev.pleach.browser.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.Deflater;

/**
 * Checks that the download size of the WebAssembly module does not grow unnoticed.
 *
 * <p>If the section of globals has grown, look for a new class that implements a common functional
 * interface, such as {@code Consumer}, together with another interface. TeaVM then gives both
 * interfaces one virtual method table, which enlarges the tables of thousands of lambdas. If the
 * data section has grown, look for a newly reachable call such as {@code Instant.parse}, which adds
 * the data of all locales and time zones.
 */
final class SizeCheck {
  /**
   * The module's size when this constant was last updated, at the best compression of {@link
   * Deflater}.
   */
  private static final int BASELINE_BYTES = 1_590_000;

  private static final int GROWTH_PERCENT_MAX = 10;

  private SizeCheck() {}

  /** Returns an error message if the module has become much larger than the baseline. */
  static Optional<String> checkGrowth(Path module) throws IOException {
    int bytes = compressedSize(Files.readAllBytes(module));
    return bytes <= BASELINE_BYTES + BASELINE_BYTES / 100 * GROWTH_PERCENT_MAX
        ? Optional.empty()
        : Optional.of(
            module.getFileName()
                + " has "
                + bytes
                + " bytes when compressed, more than "
                + GROWTH_PERCENT_MAX
                + "% above the baseline of "
                + BASELINE_BYTES
                + " in "
                + SizeCheck.class.getName()
                + ".BASELINE_BYTES. To see what takes the space, run Build with"
                + " -Dpleach.browser.names=true, which preserves function names, and inspect the"
                + " module with a WebAssembly tool such as twiggy or wasm-objdump. If the growth"
                + " is justified, update the baseline.");
  }

  private static int compressedSize(byte[] bytes) {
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
