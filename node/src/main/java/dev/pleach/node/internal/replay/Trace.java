package dev.pleach.node.internal.replay;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pleach.inspector.internal.text.Failures;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/**
 * A recorded editing history, read from the JSON format of the public editing traces. The file can
 * be gzipped, and the trace can be sequential or concurrent. Positions and lengths count code
 * points. The first transaction inserts any initial text.
 *
 * @param isConcurrent whether transactions list their parents
 * @param agents the number of writers, which is 1 for a sequential trace
 * @param transactions the transactions in file order, which is a causal order; each transaction
 *     fits into a block
 * @param endContent the expected final text
 */
public record Trace(
    boolean isConcurrent, int agents, List<Transaction> transactions, String endContent) {

  /**
   * Patches that were made together.
   *
   * @param agent the index of the writer, starting at 0
   * @param parents the indexes of the transactions that this transaction depends on; empty for the
   *     first transaction and for all transactions of a sequential trace
   * @param patches the patches, which are applied in order
   */
  record Transaction(int agent, List<Integer> parents, List<Patch> patches) {}

  /** An edit that deletes a number of code points at a position and then inserts a string there. */
  record Patch(int position, int deleted, String inserted) {
    int opCount() {
      return deleted + inserted.codePointCount(0, inserted.length());
    }
  }

  /** Returns the number of patches. */
  long edits() {
    return transactions.stream().mapToLong(transaction -> transaction.patches().size()).sum();
  }

  /**
   * Reads a trace from a file.
   *
   * @throws Failures.BadInputException if the file does not exist or is not a trace
   */
  public static Trace read(Path file) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        JsonParser parser = new JsonFactory().createParser(unzipped(in))) {
      return new Reader(parser).read();
    } catch (IOException | IllegalStateException | IndexOutOfBoundsException e) {
      throw new Failures.BadInputException("cannot read the trace '" + file + "': " + reason(e));
    }
  }

  private static InputStream unzipped(InputStream in) throws IOException {
    in.mark(2);
    boolean isZipped = in.read() == 0x1f && in.read() == 0x8b;
    in.reset();
    return isZipped ? new GZIPInputStream(in, 1 << 16) : in;
  }

  private static String reason(Exception e) {
    return e instanceof NoSuchFileException ? "no such file" : String.valueOf(e.getMessage());
  }

  /** Parses the JSON as a stream, because traces contain millions of numbers. */
  private static final class Reader {
    private final JsonParser parser;
    private final List<Transaction> transactions = new ArrayList<>();
    private boolean isConcurrent;
    private int agents = 1;
    private String startContent = "";
    private String endContent = "";
    private boolean hasTransactions;
    private boolean hasEnd;

    Reader(JsonParser parser) {
      this.parser = parser;
    }

    Trace read() throws IOException {
      expect(JsonToken.START_OBJECT);
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        field(parser.currentName());
      }
      if (!(hasTransactions && hasEnd)) {
        throw new IllegalStateException("a trace must have 'txns' and 'endContent'");
      }
      if (!startContent.isEmpty()) {
        pasteStart();
      }
      return new Trace(isConcurrent, agents, TransactionSplitter.split(transactions), endContent);
    }

    private void pasteStart() {
      if (transactions.isEmpty()) {
        transactions.add(new Transaction(0, List.of(), new ArrayList<>()));
      }
      transactions.get(0).patches().add(0, new Patch(0, 0, startContent));
    }

    private void field(String name) throws IOException {
      parser.nextToken();
      switch (name) {
        case "kind" -> isConcurrent = "concurrent".equals(parser.getText());
        case "numAgents" -> agents = parser.getIntValue();
        case "endContent" -> {
          endContent = parser.getText();
          hasEnd = true;
        }
        case "startContent" -> startContent = parser.getText();
        case "txns" -> transactions();
        default -> parser.skipChildren();
      }
    }

    private void transactions() throws IOException {
      hasTransactions = true;
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        transactions.add(transaction());
      }
    }

    private Transaction transaction() throws IOException {
      int agent = 0;
      List<Integer> parents = List.of();
      List<Patch> patches = new ArrayList<>();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        parser.nextToken();
        switch (name) {
          case "agent" -> agent = parser.getIntValue();
          case "parents" -> parents = numbers();
          case "patches" -> patches = patches();
          default -> parser.skipChildren();
        }
      }
      return new Transaction(agent, parents, patches);
    }

    private List<Integer> numbers() throws IOException {
      List<Integer> numbers = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        numbers.add(parser.getIntValue());
      }
      return numbers;
    }

    private List<Patch> patches() throws IOException {
      List<Patch> patches = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        int position = parser.nextIntValue(-1);
        int deleted = parser.nextIntValue(-1);
        String inserted = Objects.requireNonNullElse(parser.nextTextValue(), "");
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          parser.skipChildren(); // some recordings have a timestamp here
        }
        patches.add(new Patch(position, deleted, inserted));
      }
      return patches;
    }

    private void expect(JsonToken token) throws IOException {
      if (parser.nextToken() != token) {
        throw new IllegalStateException("the file does not have the format of an editing trace");
      }
    }
  }
}
