package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Handles the calls that list and invite the members of a private database. */
final class MemberCalls {
  private final Function<Arguments, Database> databases;
  private final ObservationRegistry observations;
  private final InviteLinks links;

  MemberCalls(
      Function<Arguments, Database> databases,
      ObservationRegistry observations,
      InviteLinks links) {
    this.databases = databases;
    this.observations = observations;
    this.links = links;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "members",
        in -> toResult(members(in).list()),
        "observeMembers",
        this::observe,
        "invite",
        this::invite,
        "inviteOwnDevice",
        in -> links.of(members(in).inviteOwnDevice(validFor(in))),
        "inviteDevice",
        in -> links.of(members(in).inviteDevice(in.string("member"), validFor(in))),
        "prepareRecoveryLink",
        in -> links.withoutWarning(ApiBridge.prepareRecoveryLink(members(in))),
        "addRecoveryLink",
        this::addRecoveryLink,
        "joinFailure",
        in -> CallResults.stringOrNull(members(in).joinFailure()),
        "revokedLocalWrites",
        in -> Document.of(members(in).revokedLocalWrites()).toValue());
  }

  private Value addRecoveryLink(Arguments in) {
    ApiBridge.storeRecoveryLink(members(in), Invite.parse(in.string("link")), false);
    return CallHandler.noResult();
  }

  private Members members(Arguments in) {
    return databases.apply(in).members();
  }

  private static Value toResult(List<Member> members) {
    return CallResults.ofDocuments(members.stream().map(MemberCalls::toResult));
  }

  private static Document toResult(Member member) {
    Document result =
        Document.of(
            "id", member.id(),
            "name", member.name(),
            "role", CallResults.stringOrNull(member.role().map(Role::word)),
            "collections", member.collections(),
            "devices", member.devices().stream().map(MemberCalls::toResult).toList(),
            "isSelf", member.isSelf(),
            "isInvited", member.isInvited(),
            "invites", member.invites());
    return member.expires().map(end -> result.with("expires", end)).orElse(result);
  }

  private static Document toResult(Member.Device device) {
    return Document.of(
        "peer", device.peer().toString(),
        "name", device.name(),
        "isRemoved", device.isOut(),
        "isThis", device.isThis());
  }

  private Value observe(Arguments in) {
    String name = ObservationRegistry.name(in);
    Members members = members(in);
    Observation<List<Member>> observation =
        new Observation<>(observations, name, members::list, (_, now) -> toResult(now));
    observations.begin(name, members.watch(observation::changed));
    observation.sendNow();
    return CallHandler.noResult();
  }

  static Role role(Arguments in) {
    String roleName = in.string("role");
    return Arrays.stream(Role.values())
        .filter(role -> role.word().equals(roleName))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no role '"
                        + roleName
                        + "': use one of "
                        + Arrays.stream(Role.values())
                            .map(Role::word)
                            .collect(Collectors.joining(", "))));
  }

  private static Optional<Duration> validFor(Arguments in) {
    return in.isSet("validForEver")
        ? Optional.empty()
        : Optional.of(
            in.optionalLong("validForMillis").map(Duration::ofMillis).orElse(InviteTerms.USUAL));
  }

  private Value invite(Arguments in) {
    InviteTerms terms =
        InviteTerms.of(role(in))
            .withName(in.optionalString("name").orElse(""))
            .withExpires(validFor(in))
            .withCollections(in.strings("collections"));
    return links.of(members(in).invite(terms));
  }
}
