package dev.pleach.benchmark.peers;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pleach.benchmark.BadInputException;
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
 * What people typed into one text, in the form of josephg/editing-traces: one JSON object, gzipped
 * or not. All programs that are measured read it from such a file.
 *
 * @param transactions in causal order; the last one has all others in its past
 * @param text what all copies end with, if no two writers wrote at one place at the same time
 */
record History(List<Transaction> transactions, String text) {
  /**
   * Patches made in one go.
   *
   * @param writer who made them, from 0; all of a writer's stand on each other
   * @param parents indexes of the transactions that they were made on
   */
  record Transaction(int writer, List<Integer> parents, List<Patch> patches) {}

  /** At a position take out so many characters, then put in the text. */
  record Patch(int position, int deleted, String inserted) {}

  /** True if somebody wrote while somebody else did. */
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

  /** The same typed again and again, each time in front of what there is. */
  History repeated(int times) {
    List<Transaction> all = new ArrayList<>(times * transactions.size());
    for (int i = 0; i < times; i++) {
      int offset = all.size();
      for (Transaction one : transactions) {
        List<Integer> parents =
            one.parents().isEmpty() && offset > 0
                ? List.of(offset - 1)
                : one.parents().stream().map(parent -> parent + offset).toList();
        all.add(new Transaction(one.writer(), parents, one.patches()));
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
   * Reads a trace, or makes the {@link Shape} of that name if there is no such file. A character
   * beyond the first 65,536 becomes an underscore, since some of the programs count it as two. Text
   * that the trace starts with is pasted by its first transaction, and each transaction fits into a
   * block.
   *
   * @throws BadInputException if the file is not there or is no trace
   */
  static History read(Path file) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        JsonParser json = new JsonFactory().createParser(unzipped(in))) {
      return ShortTransactions.of(new Reader(json).read());
    } catch (NoSuchFileException e) {
      return Shape.named(file.toString())
          .orElseThrow(
              () ->
                  new BadInputException(
                      "There is no trace " + file + "; those made up are " + Shape.ids()))
          .history();
    } catch (IOException | IllegalStateException | IndexOutOfBoundsException e) {
      throw new BadInputException(
          file + " is no trace in the form of josephg/editing-traces: " + e.getMessage());
    }
  }

  private static InputStream unzipped(InputStream in) throws IOException {
    in.mark(2);
    boolean isZipped = in.read() == 0x1f && in.read() == 0x8b;
    in.reset();
    return isZipped ? new GZIPInputStream(in, 1 << 16) : in;
  }

  /** Reads the JSON as a stream: traces have millions of numbers. */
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
          case "endContent" -> text = plain(json.getText());
          case "startContent" -> start = plain(json.getText());
          default -> json.skipChildren();
        }
      }
      if (transactions.isEmpty()) {
        throw new IllegalStateException("it has no \"txns\"");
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
      String inserted = plain(json.getText());
      while (json.nextToken() != JsonToken.END_ARRAY) {
        json.skipChildren(); // some recordings tell the time here
      }
      return new Patch(position, deleted, inserted);
    }

    private static String plain(String text) {
      return text.codePointCount(0, text.length()) == text.length()
          ? text
          : text.replaceAll("[\\x{10000}-\\x{10ffff}]", "_");
    }

    private void expect(JsonToken token) throws IOException {
      if (json.nextToken() != token) {
        throw new IllegalStateException("it has other lists or objects");
      }
    }
  }
}
