package dev.pleach.files;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Says where a text stops being JSON, and what to write there, for people who do not know ours. */
public final class JsonFault {
  /** Reads strictly; numbers go on as they were written. */
  static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final Pattern TWICE = Pattern.compile("Duplicate \\w+(?: \\w+)? ['\"](.*)['\"]");

  /** A word around a place, such as a name without its quotes. */
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_$.+-]+");

  private static final int WORD_CHARS_MAX = 40;

  private JsonFault() {}

  /** Returns the place and the fault, to stand behind "is not JSON"; empty if the text is JSON. */
  public static Optional<String> of(String text) {
    try {
      var unused = MAPPER.readTree(text);
      return Optional.empty();
    } catch (MismatchedInputException e) {
      return Optional.of(": more comes after the first value; put several into an array");
    } catch (JsonProcessingException e) {
      return Optional.of(of(text, e));
    }
  }

  private static String of(String text, JsonProcessingException e) {
    JsonLocation at = e.getLocation();
    String place = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    return place + ": " + fault(text, at == null ? 0 : (int) at.getCharOffset(), e);
  }

  /** As {@link #of(String)}, of a text that is read piece by piece. */
  static String of(JsonProcessingException e) {
    JsonLocation at = e.getLocation();
    return (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
        + (e instanceof JsonEOFException || String.valueOf(e.getMessage()).contains("end-of-input")
            ? ": it ends too early; a quote, bracket or brace is not closed"
            : ": a comma, quote or bracket is missing there, or one too many");
  }

  private static String fault(String text, int at, JsonProcessingException e) {
    if (e instanceof StreamConstraintsException) {
      return "it is nested too deep, or a text or number in it is too long";
    }
    if (e instanceof JsonEOFException || at < 0 || at >= text.length()) {
      return "it ends too early; a quote, bracket or brace is not closed";
    }
    Matcher twice = TWICE.matcher(String.valueOf(e.getOriginalMessage()));
    return twice.find() ? "the field '" + twice.group(1) + "' is there twice" : at(text, at);
  }

  private static String at(String text, int at) {
    char found = text.charAt(at);
    String before = text.substring(0, at).stripTrailing();
    if (found < ' ') {
      return "a line break or tab within a text is written \\n or \\t";
    }
    if (before.endsWith(",") && (found == '}' || found == ']')) {
      return "there is a comma before '" + found + "'";
    }
    if ("'\u2018\u2019\u201c\u201d\u201e\u00ab\u00bb".indexOf(found) >= 0) {
      return found + " is where JSON needs the double quote \"";
    }
    Matcher word = WORD.matcher(text);
    while (word.find() && word.start() <= at) {
      if (at <= word.end() && word.end() - word.start() <= WORD_CHARS_MAX) {
        return "'"
            + word.group()
            + "' is not a value; names and texts need double quotes, and the whole needs single ones"
            + " for the shell";
      }
    }
    return "'" + found + "' does not belong there";
  }
}
