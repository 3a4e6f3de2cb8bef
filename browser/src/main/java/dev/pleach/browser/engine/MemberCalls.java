package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Handles the calls that list, invite and remove the members of a private database. */
final class MemberCalls {
  private final Function<Arguments, Database> databases;
  private final Observations observations;
  private final Links links;

  MemberCalls(Function<Arguments, Database> databases, Observations observations, Links links) {
    this.databases = databases;
    this.observations = observations;
    this.links = links;
  }

  Map<String, Call> all() {
    return Map.of(
        "members",
        in -> shown(members(in).list()),
        "observeMembers",
        this::observe,
        "invite",
        this::invite,
        "inviteOwnDevice",
        in -> links.of(members(in).inviteOwnDevice(validFor(in))),
        "grant",
        this::grant,
        "revoke",
        this::revoke,
        "removeDevice",
        this::removeDevice,
        "trouble",
        in -> Answers.textOrNull(members(in).trouble()),
        "ownUncounted",
        in -> Document.of(members(in).ownUncounted()).toValue());
  }

  private Members members(Arguments in) {
    return databases.apply(in).members();
  }

  private static Value shown(List<Member> members) {
    return Answers.ofDocuments(members.stream().map(MemberCalls::shown));
  }

  private static Document shown(Member member) {
    Document shown =
        Document.of(
            "id", member.id(),
            "name", member.name(),
            "role", Answers.textOrNull(member.role().map(Role::word)),
            "collections", member.collections(),
            "devices", member.devices().stream().map(MemberCalls::shown).toList(),
            "isSelf", member.isSelf(),
            "isInvited", member.isInvited(),
            "invites", member.invites());
    return member.expires().map(end -> shown.with("expires", end)).orElse(shown);
  }

  private static Document shown(Member.Device device) {
    return Document.of(
        "peer", device.peer().toString(),
        "name", device.name(),
        "isRemoved", device.isOut(),
        "isThis", device.isThis());
  }

  private Value observe(Arguments in) {
    String name = Observations.name(in);
    Members members = members(in);
    Observation<List<Member>> one =
        new Observation<>(observations, name, members::list, (last, now) -> shown(now));
    observations.begin(name, members.watch(one::changed));
    one.tell();
    return Call.nothing();
  }

  private static Role role(Arguments in) {
    String word = in.text("role");
    return Arrays.stream(Role.values())
        .filter(role -> role.word().equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no role '"
                        + word
                        + "': use one of "
                        + Arrays.stream(Role.values())
                            .map(Role::word)
                            .collect(Collectors.joining(", "))));
  }

  private static Optional<Duration> validFor(Arguments in) {
    return in.isSet("validForEver")
        ? Optional.empty()
        : Optional.of(
            in.wholeNumber("validForMillis").map(Duration::ofMillis).orElse(InviteTerms.USUAL));
  }

  private Value invite(Arguments in) {
    InviteTerms terms =
        InviteTerms.of(role(in))
            .withName(in.optionalText("name").orElse(""))
            .withExpires(validFor(in))
            .withCollections(in.texts("collections"));
    return links.of(members(in).invite(terms));
  }

  private Value grant(Arguments in) {
    members(in).grant(in.text("member"), role(in), in.texts("collections"));
    return Call.nothing();
  }

  private Value revoke(Arguments in) {
    members(in).revoke(in.text("member"));
    return Call.nothing();
  }

  private Value removeDevice(Arguments in) {
    members(in).removeDevice(PeerId.parse(in.text("peer")));
    return Call.nothing();
  }
}
