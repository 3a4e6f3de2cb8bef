package dev.pleach.node.internal.text;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.member.Role;
import dev.pleach.inspector.internal.text.MemberText;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;

/** Formats the members of a private database for display. */
public final class MemberFormatter {
  private MemberFormatter() {}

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
    return rights(MemberText.name(role));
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
    return member.path("role").asText().equals(MemberText.name(Role.OWNER))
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
