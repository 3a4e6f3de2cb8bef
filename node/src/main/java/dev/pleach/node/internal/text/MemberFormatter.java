package dev.pleach.node.internal.text;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/**
 * Parses the roles and invite durations that users enter, and formats the members of a private
 * database for display.
 */
public final class MemberFormatter {
  private static final Pattern TIME =
      Pattern.compile("(\\d{1,6})\\s*([mhdw])", Pattern.CASE_INSENSITIVE);

  private MemberFormatter() {}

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
    return Arrays.stream(Role.values()).map(MemberFormatter::name).toList();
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
   * Returns the rights of a role as a phrase that follows "may". Returns "do nothing" if there is
   * no role.
   */
  static String rights(String role) {
    return switch (role) {
      case "relay" -> "store data that it cannot read";
      case "read" -> "read";
      case "write" -> "read and write";
      case "admin" -> "read, write and invite others";
      case "owner" -> "do everything";
      default -> "do nothing";
    };
  }

  /** Returns the rights of a role as a phrase that follows "this device may". */
  public static String rights(Role role) {
    return rights(name(role));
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
            "not a member yet; a device that was not invited needs a link that a member"
                + " creates with 'pleach client database invite'")
        : "waiting for a member or a relay of the database; if no peer responds at the"
            + " addresses of the invite, also join with the link that 'client database share'"
            + " prints on a member's node";
  }

  /**
   * Formats the members as lines for a terminal.
   *
   * @param members the members as returned by {@code database/members}
   * @param now the current time; times of the current day are printed without the date
   */
  public static List<String> list(List<JsonNode> members, Instant now, ZoneId zone) {
    List<String> lines = new ArrayList<>();
    for (JsonNode member : members) {
      String name = StatusFormatter.sanitize(member.path("name"));
      lines.add((name.isEmpty() ? "(no name)" : name) + ", " + describeRole(member));
      lines.add("  id " + member.path("id").asText());
      for (JsonNode device : member.path("devices")) {
        lines.add(
            "  device "
                + device.path("peer").asText()
                + (device.path("self").asBoolean() ? ", this device" : "")
                + (device.path("out").asBoolean() ? ", removed" : ""));
      }
      for (JsonNode invite : member.path("invites")) {
        lines.add(
            "  invite "
                + invite.asText()
                + " for further devices; use 'revoke' to cancel the invite");
      }
      if (member.path("devices").isEmpty() && member.hasNonNull("role")) {
        lines.add("  " + describeInvite(member.path("expires"), now, zone));
      }
    }
    if (members.stream().mapToLong(MemberFormatter::ownerDevices).sum() == 1) {
      lines.add(
          "One owner, one device: if the device is lost, nobody can remove it without a recovery link");
      lines.add("  → " + StatusFormatter.SINGLE_OWNER_REMEDY);
    }
    return lines;
  }

  private static String describeInvite(JsonNode expires, Instant now, ZoneId zone) {
    if (!expires.isTextual()) {
      return "invited";
    }
    String time = StatusFormatter.time(expires, now, zone);
    return Instant.parse(expires.asText()).isAfter(now)
        ? "invited until " + time
        : "the invite expired at " + time + "; 'database invite' creates a new invite";
  }

  private static long ownerDevices(JsonNode member) {
    return member.path("role").asText().equals(name(Role.OWNER))
        ? StreamSupport.stream(member.path("devices").spliterator(), false)
            .filter(device -> !device.path("out").asBoolean())
            .count()
        : 0;
  }

  private static String describeRole(JsonNode member) {
    if (!member.hasNonNull("role")) {
      return "removed";
    }
    JsonNode collections = member.path("collections");
    return member.path("role").asText()
        + (collections.isEmpty() ? "" : " only in " + StatusFormatter.names(collections));
  }
}
