package dev.pleach.benchmark.peers;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pleach.benchmark.support.BadInputException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * The edit history of one text, in the format of josephg/editing-traces: one JSON object,
 * optionally gzipped. Every measured library reads the history from such a file.
 *
 * @param transactions the transactions in causal order; the last one depends on all others
 * @param text the final text of all copies, provided that no two writers wrote concurrently at the
 *     same position
 */
record History(List<Transaction> transactions, String text) {
  /**
   * A group of patches that were applied together.
   *
   * @param writer the number of the writer, from 0; the transactions of one writer form a chain
   * @param parents the indexes of the transactions that this transaction depends on
   */
  record Transaction(int writer, List<Integer> parents, List<Patch> patches) {}

  /** An edit that deletes a number of characters at a position and then inserts a string there. */
  record Patch(int position, int deleted, String inserted) {}

  /** Returns true if the history contains concurrent edits. */
  boolean isConcurrent() {
    for (int i = 1; i < transactions.size(); i++) {
      if (!transactions.get(i).parents().equals(List.of(i - 1))) {
        return true;
      }
    }
    return false;
  }

  int edits() {
    return transactions.stream().mapToInt(transaction -> transaction.patches().size()).sum();
  }

  /** Returns a history that repeats this history, each time in front of the existing text. */
  History repeated(int times) {
    List<Transaction> all = new ArrayList<>(times * transactions.size());
    for (int i = 0; i < times; i++) {
      int offset = all.size();
      for (Transaction transaction : transactions) {
        List<Integer> parents =
            transaction.parents().isEmpty() && offset > 0
                ? List.of(offset - 1)
                : transaction.parents().stream().map(parent -> parent + offset).toList();
        all.add(new Transaction(transaction.writer(), parents, transaction.patches()));
      }
    }
    return new History(all, text.repeat(times));
  }

  void write(Path file) throws IOException {
    try (JsonGenerator json = new JsonFactory().createGenerator(Files.newBufferedWriter(file))) {
      json.writeStartObject();
      json.writeStringField("kind", "concurrent");
      json.writeStringField("endContent", text);
      json.writeArrayFieldStart("txns");
      for (Transaction transaction : transactions) {
        write(transaction, json);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
  }

  private static void write(Transaction transaction, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeNumberField("agent", transaction.writer());
    json.writeArrayFieldStart("parents");
    for (int parent : transaction.parents()) {
      json.writeNumber(parent);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("patches");
    for (Patch patch : transaction.patches()) {
      json.writeStartArray();
      json.writeNumber(patch.position());
      json.writeNumber(patch.deleted());
      json.writeString(patch.inserted());
      json.writeEndArray();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  /**
   * Reads a trace file, or generates the {@link HistoryShape} of that name if the file does not
   * exist. A character beyond the first 65,536 code points becomes an underscore, because some
   * libraries count it as two characters. The first transaction inserts the initial text of the
   * trace. Transactions are split so that each fits into a block.
   *
   * @throws BadInputException if the file does not exist or is not a trace
   */
  static History read(Path file) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        JsonParser json = new JsonFactory().createParser(unzipped(in))) {
      return TransactionSplitter.split(new Reader(json).read());
    } catch (NoSuchFileException _) {
      return HistoryShape.named(file.toString())
          .orElseThrow(
              () ->
                  new BadInputException(
                      "There is no trace file "
                          + file
                          + "; the generated traces are "
                          + HistoryShape.ids()))
          .history();
    } catch (IOException | IllegalStateException | IndexOutOfBoundsException e) {
      throw new BadInputException(
          file + " is not a trace in the format of josephg/editing-traces: " + e.getMessage());
    }
  }

  private static InputStream unzipped(InputStream in) throws IOException {
    in.mark(2);
    boolean isZipped = in.read() == 0x1f && in.read() == 0x8b;
    in.reset();
    return isZipped ? new GZIPInputStream(in, 1 << 16) : in;
  }

  /** Parses the JSON as a stream, because traces contain millions of numbers. */
  private static final class Reader {
    private final JsonParser json;
    private final List<Transaction> transactions = new ArrayList<>();
    private String start = "";
    private String text = "";

    Reader(JsonParser json) {
      this.json = json;
    }

    History read() throws IOException {
      expect(JsonToken.START_OBJECT);
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        json.nextToken();
        switch (name) {
          case "txns" -> {
            while (json.nextToken() == JsonToken.START_OBJECT) {
              transactions.add(transaction());
            }
          }
          case "endContent" -> text = replaceSupplementary(json.getText());
          case "startContent" -> start = replaceSupplementary(json.getText());
          default -> json.skipChildren();
        }
      }
      if (transactions.isEmpty()) {
        throw new IllegalStateException("the field \"txns\" is missing or empty");
      }
      if (!start.isEmpty()) {
        transactions.get(0).patches().add(0, new Patch(0, 0, start));
      }
      return new History(transactions, text);
    }

    private Transaction transaction() throws IOException {
      int writer = 0;
      int index = transactions.size();
      List<Integer> parents = index == 0 ? List.of() : List.of(index - 1);
      List<Patch> patches = new ArrayList<>();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        json.nextToken();
        switch (name) {
          case "agent" -> writer = json.getIntValue();
          case "parents" -> parents = numbers();
          case "patches" -> {
            while (json.nextToken() == JsonToken.START_ARRAY) {
              patches.add(patch());
            }
          }
          default -> json.skipChildren();
        }
      }
      return new Transaction(writer, parents, patches);
    }

    private List<Integer> numbers() throws IOException {
      List<Integer> numbers = new ArrayList<>();
      while (json.nextToken() != JsonToken.END_ARRAY) {
        numbers.add(json.getIntValue());
      }
      return List.copyOf(numbers);
    }

    private Patch patch() throws IOException {
      int position = json.nextIntValue(-1);
      int deleted = json.nextIntValue(-1);
      expect(JsonToken.VALUE_STRING);
      String inserted = replaceSupplementary(json.getText());
      while (json.nextToken() != JsonToken.END_ARRAY) {
        json.skipChildren(); // Some recordings have a timestamp here.
      }
      return new Patch(position, deleted, inserted);
    }

    private static String replaceSupplementary(String text) {
      return text.codePointCount(0, text.length()) == text.length()
          ? text
          : text.replaceAll("[\\x{10000}-\\x{10ffff}]", "_");
    }

    private void expect(JsonToken token) throws IOException {
      if (json.nextToken() != token) {
        throw new IllegalStateException("the JSON has an unexpected structure");
      }
    }
  }
}
