package dev.pleach.verification.api;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The public API of earlier versions, in the notation of {@link PublishedApi}. In the text form,
 * each type has one line, followed by its members, which are indented by two spaces.
 */
record ApiPromise(SortedMap<String, SortedSet<String>> types) {
  private static final String INDENT = "  ";
  private static final String GIVE_BACK =
      ": programs use it; restore it, and mark it @Deprecated if it is obsolete";

  static ApiPromise parse(String text) {
    SortedMap<String, SortedSet<String>> types = new TreeMap<>();
    SortedSet<String> offers = new TreeSet<>();
    for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
      if (line.startsWith(INDENT)) {
        offers.add(line.strip());
      } else {
        offers = types.computeIfAbsent(line.strip(), type -> new TreeSet<>());
      }
    }
    return new ApiPromise(types);
  }

  String text() {
    StringBuilder text = new StringBuilder();
    types.forEach(
        (type, offers) -> {
          text.append(type).append('\n');
          offers.forEach(offer -> text.append(INDENT).append(offer).append('\n'));
        });
    return text.toString();
  }

  /**
   * Returns one line, with a remedy, for each incompatibility of the current API. Additions are
   * compatible.
   */
  List<String> brokenBy(SortedMap<String, SortedSet<String>> today) {
    List<String> breaks = new ArrayList<>();
    types.forEach(
        (type, offers) -> {
          if (today.containsKey(type)) {
            compare(type, offers, today.get(type), breaks);
          } else {
            breaks.add(type + " was removed" + GIVE_BACK);
          }
        });
    return breaks;
  }

  private static void compare(
      String type, SortedSet<String> promised, SortedSet<String> today, List<String> breaks) {
    for (String offer : promised) {
      if (!today.contains(offer) && !isLeftToWrite(offer)) {
        breaks.add(type + " lacks \"" + offer + "\"" + GIVE_BACK);
      }
    }
    for (String line : today) {
      if (isLeftToWrite(line) && promised.contains(PublishedApi.OPEN) && !promised.contains(line)) {
        String method = line.substring(PublishedApi.LEFT_TO_WRITE.length());
        breaks.add(
            type
                + " requires \""
                + method
                + "\": existing implementations do not have this method; give it a default"
                + " implementation");
      }
    }
  }

  /** Returns this baseline merged with the additions of the current API. */
  ApiPromise and(SortedMap<String, SortedSet<String>> today) {
    SortedMap<String, SortedSet<String>> all = new TreeMap<>(types);
    today.forEach(
        (type, lines) -> {
          SortedSet<String> offers = new TreeSet<>(lines);
          // Only the current abstract methods are retained, because newer programs need not
          // implement the others.
          types.getOrDefault(type, new TreeSet<>()).stream()
              .filter(line -> !isLeftToWrite(line))
              .forEach(offers::add);
          all.put(type, offers);
        });
    return new ApiPromise(all);
  }

  private static boolean isLeftToWrite(String line) {
    return line.startsWith(PublishedApi.LEFT_TO_WRITE);
  }
}
