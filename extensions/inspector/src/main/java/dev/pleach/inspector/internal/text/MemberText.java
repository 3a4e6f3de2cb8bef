package dev.pleach.inspector.internal.text;

import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the roles and durations that users enter, and describes the membership of a device. */
public final class MemberText {
  private static final Pattern TIME =
      Pattern.compile("(\\d{1,6})\\s*([mhdw])", Pattern.CASE_INSENSITIVE);

  private MemberText() {}

  /**
   * Parses a role, ignoring case.
   *
   * @throws Failures.BadInputException if there is no role with this name
   */
  public static Role role(String text) {
    return Arrays.stream(Role.values())
        .filter(role -> role.name().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(
            () ->
                new Failures.BadInputException(
                    "'" + text + "' is not a role: use " + String.join(", ", roles())));
  }

  private static List<String> roles() {
    return Arrays.stream(Role.values()).map(MemberText::name).toList();
  }

  /** Returns the name of a role in the form that commands accept. */
  public static String name(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses the validity period of an invite, such as {@code 7d}. Returns empty for {@code never}.
   *
   * @throws Failures.BadInputException if the string is not a duration
   */
  public static Optional<Duration> expires(String text) {
    String stripped = text.strip();
    if (stripped.equalsIgnoreCase("never")) {
      return Optional.empty();
    }
    return Optional.of(
        duration(stripped)
            .orElseThrow(
                () ->
                    new Failures.BadInputException(
                        "'"
                            + text
                            + "' is not a valid duration for an invite: use 30m, 12h, 7d, 4w or never")));
  }

  /**
   * Parses a positive duration such as {@code 30m}, {@code 12h}, {@code 7d} or {@code 4w}. Returns
   * empty for any other string.
   */
  public static Optional<Duration> duration(String text) {
    Matcher time = TIME.matcher(text);
    long count = time.matches() ? Long.parseLong(time.group(1)) : 0;
    if (count == 0) {
      return Optional.empty();
    }
    return Optional.of(
        switch (time.group(2).toLowerCase(Locale.ROOT)) {
          case "m" -> Duration.ofMinutes(count);
          case "h" -> Duration.ofHours(count);
          case "d" -> Duration.ofDays(count);
          default -> Duration.ofDays(7 * count);
        });
  }

  /**
   * Returns the reason why this device has no rights yet in a private database.
   *
   * @param knowsMembers whether this device has received the list of members
   * @param joinFailure the reason why the device's invite failed, if any
   */
  public static String waitingReason(boolean knowsMembers, Optional<String> joinFailure) {
    return knowsMembers
        ? joinFailure.orElse(
            "not a member yet; a device that was not invited needs an invite from a member"
                + " (on a node: 'pleach client database invite')")
        : "waiting for a member or a relay of the database; if no peer responds at the"
            + " addresses of the invite, also join with a link that has a member's current"
            + " addresses (on a node: 'pleach client database share')";
  }
}
