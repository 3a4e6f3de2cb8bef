package dev.pleach.node.internal.cli;

import dev.pleach.dag.Cid;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.text.StandardOutput;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Implements {@code pleach codec}, which validates DAG-CBOR. */
@Command(
    name = "codec",
    description = "Checks DAG-CBOR, the format of blocks.",
    subcommands = CodecCommand.Check.class)
public final class CodecCommand {
  /** Reads hexadecimal lines and reports for each line whether it is canonical DAG-CBOR. */
  @Command(
      name = "check",
      description =
          "Reads hexadecimal blocks from standard input, one block per line. For each"
              + " block, prints {\"ok\": true, \"cid\": ...} or {\"ok\": false, \"reason\":"
              + " ...}.")
  static final class Check implements Callable<Integer> {
    /** The maximum length of a line: 64 MiB of hexadecimal digits. */
    private static final int LINE_CHARS_MAX = 64 << 20;

    @Override
    public Integer call() throws IOException {
      PrintStream out = StandardOutput.stream();
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        out.println(validate(line.strip()));
      }
      out.flush();
      return 0;
    }

    private static String validate(String hex) {
      if (hex.length() > LINE_CHARS_MAX) {
        return Json.object("ok", false, "reason", "a line of " + hex.length() + " characters");
      }
      Decoded<Cid> result = DagCbor.checkHex(hex);
      return result
          .refusal()
          .map(reason -> Json.object("ok", false, "reason", reason))
          .orElseGet(() -> Json.object("ok", true, "cid", result.value().map(Cid::toString)));
    }
  }
}
