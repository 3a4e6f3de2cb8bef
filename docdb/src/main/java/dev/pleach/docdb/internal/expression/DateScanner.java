package dev.pleach.docdb.internal.expression;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses one string for {@code $dateFromString} or {@code $toDate}. Not thread-safe. */
final class DateScanner {
  /** The forms that are recognized without a format. A time and a zone may follow. */
  private static final List<String> DATES =
      List.of(
          "%Y-%m-%d",
          "%Y/%m/%d",
          "%m/%d/%Y",
          "%d.%m.%Y",
          "%d-%m-%Y",
          "%B %d, %Y",
          "%B %d %Y",
          "%d %B %Y",
          "%d-%B-%Y",
          "%Y%m%d",
          "%Y-%m",
          "%B %Y");

  private static final List<String> TIMES = List.of("%H:%M:%S.%L", "%H:%M:%S", "%H:%M", "%H%M%S");

  private final String text;
  private Map<DatePart, Long> parts = new HashMap<>();
  private Optional<Zone> zone = Optional.empty();
  private int position;

  private DateScanner(String text) {
    this.text = text;
  }

  /**
   * Returns the milliseconds since 1970.
   *
   * @throws DateTimeException if the string is not a valid date
   */
  static long parse(String text, Optional<String> format, Optional<Zone> timezone) {
    DateScanner scanner = new DateScanner(format.isPresent() ? text : text.trim());
    boolean matches =
        format.isPresent()
            ? scanner.accept(format.get()) && scanner.hasDay()
            : scanner.acceptKnownForm();
    LocalDateTime time = DatePart.combine(scanner.parts);
    if (!matches
        || scanner.position < scanner.text.length()
        || scanner.parts.entrySet().stream()
            .anyMatch(part -> part.getKey().of(time) != part.getValue())) {
      throw new DateTimeException(
          "the string is not a complete and valid date"
              + format
                  .map(given -> " in the format " + given)
                  .orElse("; use ISO 8601, or $dateFromString with a 'format'"));
    }
    if (scanner.zone.isPresent() && timezone.isPresent()) {
      throw new DateTimeException("the string contains a time zone; omit 'timezone'");
    }
    return scanner.zone.orElse(timezone.orElse(Zone.UTC)).toMillis(time);
  }

  private boolean hasDay() {
    return parts.containsKey(DatePart.ISO_YEAR)
        || parts.keySet().containsAll(List.of(DatePart.YEAR, DatePart.MONTH, DatePart.DAY))
        || parts.keySet().containsAll(List.of(DatePart.YEAR, DatePart.DAY_OF_YEAR));
  }

  private boolean acceptKnownForm() {
    if (!acceptAny(DATES)) {
      return false;
    }
    if (acceptAny(List.of("T", " ")) && !acceptAny(TIMES)) {
      return false;
    }
    return position == text.length() || acceptAny(List.of(" %z", "%z"));
  }

  private boolean acceptAny(List<String> formats) {
    return formats.stream().anyMatch(this::accept);
  }

  /** Consumes the text that matches a format. Consumes nothing if the format does not match. */
  private boolean accept(String format) {
    int start = position;
    Map<DatePart, Long> before = new HashMap<>(parts);
    for (int i = 0; i < format.length(); i++) {
      boolean matches =
          format.charAt(i) == '%'
              ? acceptPart(DateFormatter.specifierAt(format, ++i))
              : acceptWord(format.substring(i, i + 1));
      if (!matches) {
        position = start;
        parts = before;
        return false;
      }
    }
    return true;
  }

  private boolean acceptPart(char specifier) {
    return switch (specifier) {
      case '%' -> acceptWord("%");
      case 'b', 'B' -> acceptMonthName();
      case 'z' -> acceptZone();
      case 'Z' -> acceptOffsetMinutes();
      default -> acceptNumber(DatePart.ofSpecifier(specifier));
    };
  }

  private boolean acceptWord(String word) {
    boolean matches = text.regionMatches(true, position, word, 0, word.length());
    position += matches ? word.length() : 0;
    return matches;
  }

  private boolean acceptMonthName() {
    for (int i = 0; i < DateFormatter.MONTHS.size(); i++) {
      String name = DateFormatter.MONTHS.get(i);
      if (acceptWord(name) || acceptWord(name.substring(0, 3))) {
        parts.put(DatePart.MONTH, i + 1L);
        return true;
      }
    }
    return false;
  }

  private boolean acceptZone() {
    boolean isUtc = acceptWord("Z") || acceptWord("UTC") || acceptWord("GMT");
    String offset = take("+-", 1);
    if (isUtc || !offset.isEmpty()) {
      zone = Optional.of(offset.isEmpty() ? Zone.UTC : Zone.parse(offset + take("0123456789:", 5)));
    }
    return zone.isPresent();
  }

  private boolean acceptOffsetMinutes() {
    String sign = take("+-", 1);
    String digits = takeDigits(4);
    if (!digits.isEmpty()) {
      int seconds = 60 * Integer.parseInt(sign + digits);
      zone = Optional.of(_ -> seconds);
    }
    return zone.isPresent();
  }

  private boolean acceptNumber(DatePart part) {
    boolean isFraction = part == DatePart.MILLISECOND;
    String digits = takeDigits(isFraction ? 9 : part.digits);
    if (digits.length() < (part == DatePart.YEAR ? part.digits : 1)) {
      return false;
    }
    parts.put(part, Long.parseLong(isFraction ? (digits + "00").substring(0, 3) : digits));
    return true;
  }

  private String takeDigits(int lengthMax) {
    return take("0123456789", lengthMax);
  }

  private String take(String characters, int lengthMax) {
    int start = position;
    while (position < Math.min(text.length(), start + lengthMax)
        && characters.indexOf(text.charAt(position)) >= 0) {
      position++;
    }
    return text.substring(start, position);
  }
}
