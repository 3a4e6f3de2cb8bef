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
record ApiBaseline(SortedMap<String, SortedSet<String>> types) {
  private static final String INDENT = "  ";
  private static final String RESTORE_HINT =
      ": programs use it; restore it, and mark it @Deprecated if it is obsolete";

  static ApiBaseline parse(String text) {
    SortedMap<String, SortedSet<String>> types = new TreeMap<>();
    SortedSet<String> members = new TreeSet<>();
    for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
      if (line.startsWith(INDENT)) {
        members.add(line.strip());
      } else {
        members = types.computeIfAbsent(line.strip(), type -> new TreeSet<>());
      }
    }
    return new ApiBaseline(types);
  }

  String text() {
    StringBuilder text = new StringBuilder();
    types.forEach(
        (type, members) -> {
          text.append(type).append('\n');
          members.forEach(member -> text.append(INDENT).append(member).append('\n'));
        });
    return text.toString();
  }

  /**
   * Returns one line, with a remedy, for each incompatibility of the current API. Additions are
   * compatible.
   */
  List<String> incompatibilities(SortedMap<String, SortedSet<String>> current) {
    List<String> incompatibilities = new ArrayList<>();
    types.forEach(
        (type, members) -> {
          if (current.containsKey(type)) {
            compare(type, members, current.get(type), incompatibilities);
          } else {
            incompatibilities.add(type + " was removed" + RESTORE_HINT);
          }
        });
    return incompatibilities;
  }

  private static void compare(
      String type,
      SortedSet<String> baseline,
      SortedSet<String> current,
      List<String> incompatibilities) {
    for (String member : baseline) {
      if (!current.contains(member) && !isAbstractMethodLine(member)) {
        incompatibilities.add(type + " lacks \"" + member + "\"" + RESTORE_HINT);
      }
    }
    for (String line : current) {
      if (isAbstractMethodLine(line)
          && baseline.contains(PublishedApi.EXTENSIBLE)
          && !baseline.contains(line)) {
        String method = line.substring(PublishedApi.ABSTRACT_PREFIX.length());
        incompatibilities.add(
            type
                + " requires \""
                + method
                + "\": existing implementations do not have this method; give it a default"
                + " implementation");
      }
    }
  }

  /** Returns this baseline merged with the additions of the current API. */
  ApiBaseline mergedWith(SortedMap<String, SortedSet<String>> current) {
    SortedMap<String, SortedSet<String>> all = new TreeMap<>(types);
    current.forEach(
        (type, lines) -> {
          SortedSet<String> members = new TreeSet<>(lines);
          // Only the current abstract methods are retained, because newer programs need not
          // implement the others.
          types.getOrDefault(type, new TreeSet<>()).stream()
              .filter(line -> !isAbstractMethodLine(line))
              .forEach(members::add);
          all.put(type, members);
        });
    return new ApiBaseline(all);
  }

  private static boolean isAbstractMethodLine(String line) {
    return line.startsWith(PublishedApi.ABSTRACT_PREFIX);
  }
}
