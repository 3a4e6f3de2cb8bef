package expenses;

/** Formats a recovery link for a person who copies the link onto paper. */
final class RecoveryLinks {
  private static final int GROUP_CHARS = 4;
  private static final int LINE_CHARS = 7 * GROUP_CHARS;

  private RecoveryLinks() {}

  /** Returns the prefix and lines of short groups. Pleach ignores the white space in a link. */
  static String formatInGroups(String link) {
    int start = link.indexOf(':') + 1;
    StringBuilder text = new StringBuilder(link.substring(0, start));
    for (int i = start; i < link.length(); i += GROUP_CHARS) {
      text.append((i - start) % LINE_CHARS == 0 ? '\n' : ' ');
      text.append(link, i, Math.min(i + GROUP_CHARS, link.length()));
    }
    return text.toString();
  }
}
