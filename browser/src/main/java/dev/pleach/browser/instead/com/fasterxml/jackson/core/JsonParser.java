package dev.pleach.browser.instead.com.fasterxml.jackson.core;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** Parses strict JSON token by token, and rejects duplicate keys. */
public final class JsonParser {
  private static final int INT_DIGITS = 9;
  private static final int LONG_DIGITS = 18;
  private static final int HEX = 16;

  /** The types of numbers. */
  public enum NumberType {
    INT,
    LONG,
    BIG_INTEGER,
    FLOAT,
    DOUBLE
  }

  private final String text;

  /** The keys of each open object. The marker {@code ARRAY} represents an open array. */
  private final Deque<Set<String>> open = new ArrayDeque<>();

  private static final Set<String> ARRAY = Set.of();

  private int at;
  private int tokenAt;
  private JsonToken token;
  private String value;
  private String name;

  /**
   * True if the innermost object or array has no element yet. Otherwise a comma must precede the
   * next element.
   */
  private boolean isFirst = true;

  JsonParser(String text) {
    this.text = text;
  }

  private JsonProcessingException wrong(String what) {
    return new JsonProcessingException(what, new JsonLocation(text, Math.min(at, text.length())));
  }

  private JsonProcessingException unexpected(String wanted) {
    return at < text.length()
        ? wrong(
            "Unexpected character ('"
                + text.charAt(at)
                + "' (code "
                + (int) text.charAt(at)
                + ")): expected "
                + wanted)
        : wrong("Unexpected end-of-input: expected " + wanted);
  }

  private char peek() {
    return at < text.length() ? text.charAt(at) : 0;
  }

  private void skipSpace() {
    while (at < text.length() && " \t\n\r".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  /** Returns the next token, or null at the end of the input. */
  @SuppressWarnings("ReferenceEquality") // ARRAY is a marker object.
  public JsonToken nextToken() throws IOException {
    skipSpace();
    boolean isInObject = !open.isEmpty() && open.peek() != ARRAY;
    if (token == JsonToken.FIELD_NAME) {
      return take();
    }
    if (open.isEmpty()) {
      token = at == text.length() ? null : take();
      return token;
    }
    tokenAt = at;
    if (peek() == (isInObject ? '}' : ']')) {
      at++;
      open.pop();
      isFirst = false;
      value = isInObject ? "}" : "]";
      token = isInObject ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
      return token;
    }
    if (!isFirst) {
      if (peek() != ',') {
        throw unexpected("a comma, or the end of the " + (isInObject ? "object" : "array"));
      }
      at++;
      skipSpace();
    }
    isFirst = false;
    return isInObject ? key() : take();
  }

  private JsonToken key() throws IOException {
    tokenAt = at;
    if (peek() != '"') {
      throw unexpected("a name in quotes");
    }
    name = string();
    if (name.length() > StreamReadConstraints.NAME_CHARS_MAX) {
      throw wrong("Name length (" + name.length() + ") exceeds the maximum allowed");
    }
    if (!open.element().add(name)) {
      throw wrong("Duplicate field '" + name + "'");
    }
    skipSpace();
    if (peek() != ':') {
      throw unexpected("a colon between name and value");
    }
    at++;
    value = name;
    token = JsonToken.FIELD_NAME;
    return token;
  }

  /** Reads a value. */
  private JsonToken take() throws IOException {
    tokenAt = at;
    char first = peek();
    switch (first) {
      case '{' -> token = begin(JsonToken.START_OBJECT, new HashSet<>());
      case '[' -> token = begin(JsonToken.START_ARRAY, ARRAY);
      case '"' -> {
        value = string();
        token = JsonToken.VALUE_STRING;
      }
      case 't' -> token = word("true", JsonToken.VALUE_TRUE);
      case 'f' -> token = word("false", JsonToken.VALUE_FALSE);
      case 'n' -> token = word("null", JsonToken.VALUE_NULL);
      default -> token = number();
    }
    return token;
  }

  private JsonToken begin(JsonToken kind, Set<String> keys) {
    value = String.valueOf(text.charAt(at++));
    open.push(keys);
    isFirst = true;
    return kind;
  }

  private JsonToken word(String word, JsonToken kind) throws IOException {
    if (!text.startsWith(word, at)) {
      throw unexpected("a JSON value");
    }
    at += word.length();
    value = word;
    return kind;
  }

  private int digits() {
    int from = at;
    while (peek() >= '0' && peek() <= '9') {
      at++;
    }
    return at - from;
  }

  private JsonToken number() throws IOException {
    int from = at;
    at += peek() == '-' ? 1 : 0;
    boolean isZero = peek() == '0';
    int digits = digits();
    if (digits == 0 || isZero && digits > 1) {
      throw isZero ? wrong("Leading zeroes not allowed") : unexpected("a JSON value");
    }
    boolean isWhole = true;
    if (peek() == '.') {
      at++;
      isWhole = false;
      digits += someDigits();
    }
    if (peek() == 'e' || peek() == 'E') {
      at++;
      isWhole = false;
      at += peek() == '-' || peek() == '+' ? 1 : 0;
      digits += someDigits();
    }
    if (digits > StreamReadConstraints.NUMBER_CHARS_MAX) {
      throw wrong("Number value length (" + digits + ") exceeds the maximum allowed");
    }
    value = text.substring(from, at);
    return isWhole ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_NUMBER_FLOAT;
  }

  private int someDigits() throws IOException {
    int digits = digits();
    if (digits == 0) {
      throw unexpected("a digit");
    }
    return digits;
  }

  private String string() throws IOException {
    int from = ++at;
    StringBuilder unescaped = null;
    while (peek() != '"') {
      char letter = peek();
      if (letter < ' ') {
        throw at < text.length()
            ? wrong("Illegal unquoted character (code " + (int) letter + ")")
            : unexpected("the end of a string");
      }
      if (letter == '\\') {
        unescaped = unescaped == null ? new StringBuilder() : unescaped;
        unescaped.append(text, from, at++).append(escaped());
        from = at;
      } else {
        at++;
      }
    }
    String rest = text.substring(from, at++);
    return unescaped == null ? rest : unescaped.append(rest).toString();
  }

  private char escaped() throws IOException {
    char letter = peek();
    if (letter == 'u') {
      int code = 0;
      for (int i = 1; i <= 4; i++) {
        int digit = at + i < text.length() ? hexDigit(text.charAt(at + i)) : -1;
        if (digit < 0) {
          throw wrong("an escape has four hexadecimal digits");
        }
        code = code * HEX + digit;
      }
      at += 5;
      return (char) code;
    }
    int place = letter == 0 ? -1 : "\"\\/bfnrt".indexOf(letter);
    if (place < 0) {
      throw unexpected("a character that can be escaped");
    }
    at++;
    return "\"\\/\b\f\n\r\t".charAt(place);
  }

  private static int hexDigit(char letter) {
    return "0123456789abcdef".indexOf(letter >= 'A' && letter <= 'F' ? letter + 32 : letter);
  }

  public JsonToken currentToken() {
    return token;
  }

  public String currentName() {
    return name;
  }

  public String getText() {
    return value;
  }

  public NumberType getNumberType() {
    if (value.length() <= INT_DIGITS) {
      return NumberType.INT;
    }
    if (value.length() <= LONG_DIGITS) {
      return NumberType.LONG;
    }
    return new BigInteger(value).bitLength() < Long.SIZE ? NumberType.LONG : NumberType.BIG_INTEGER;
  }

  public int getIntValue() {
    return Integer.parseInt(value);
  }

  public long getLongValue() {
    return Long.parseLong(value);
  }

  public double getDoubleValue() {
    return Double.parseDouble(value);
  }

  public BigDecimal getDecimalValue() {
    return new BigDecimal(value);
  }

  public JsonLocation currentTokenLocation() {
    return new JsonLocation(text, tokenAt);
  }

  public void close() {}
}
