package dev.pleach.verification.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Loads the saved fuzzer inputs from {@code fuzz/<target>.txt}. Each line is one input in
 * hexadecimal. Lines that start with # explain why inputs were saved. Every input that makes a
 * target fail is added to these files.
 */
final class FuzzCorpus {
  private FuzzCorpus() {}

  /** Returns the seeds and the saved inputs of a target. */
  static List<byte[]> of(FuzzTarget target) {
    List<byte[]> inputs = new ArrayList<>(target.seeds());
    String name = "/fuzz/" + target.name().toLowerCase(Locale.ROOT) + ".txt";
    try (InputStream in = FuzzCorpus.class.getResourceAsStream(name)) {
      if (in != null) {
        new String(in.readAllBytes(), StandardCharsets.US_ASCII)
            .lines()
            .filter(line -> !line.startsWith("#"))
            .forEach(line -> inputs.add(HexFormat.of().parseHex(line)));
      }
      return inputs;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
