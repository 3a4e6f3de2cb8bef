package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.history.MemberNames;
import dev.pleach.replica.internal.MembersHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the member or the invite that a name or an id denotes. Thread-safe; methods block. */
final class MemberLookup {
  static final int ID_CHARS = 16;
  private static final int ID_CHARS_MIN = 4;

  private final EngineInvoker executor;
  private final MembersHandle members;

  MemberLookup(EngineInvoker executor, MembersHandle members) {
    this.executor = executor;
    this.members = members;
  }

  String nameOf(Member member) {
    return executor.await(() -> MemberNames.of(members, member));
  }

  /** Returns the open invite for more devices of a member that has an id. */
  Optional<Cid> findDeviceInvite(String id) {
    Accounts accounts = new Accounts(executor.await(members::state));
    return accounts.list().stream()
        .flatMap(
            member ->
                member.invites().stream()
                    .filter(invite -> !invite.equals(accounts.idOf(member.id()))))
        .filter(invite -> Members.id(invite).equals(id.strip()))
        .findFirst();
  }

  /**
   * Returns the account that a name, an id or a prefix of an id denotes. A name that two current
   * members have denotes neither, even if one of them has signed out. A removed member or a lapsed
   * invite is often invited again under the same name, and then does not count.
   *
   * @throws IllegalArgumentException if no member or several members match
   */
  Cid findMember(String text) {
    return find(text, (_, _) -> true, _ -> false);
  }

  /** Works like {@link #findMember}, but a removed member counts while it has revoked writes. */
  Cid findMemberWithWrites(String text) {
    return find(
        text,
        (_, _) -> true,
        removed -> !executor.await(() -> members.revokedWrites(removed.id())).isEmpty());
  }

  /**
   * Works like {@link #findMember}, for a member who gets another device. The device may be for the
   * person whose invite has lapsed, who must get no other rights.
   */
  Cid findMemberForDevice(String text) {
    return find(
        text,
        (invite, member) ->
            invite.role().isEmpty()
                || (invite.role().equals(member.role()) && invite.only().equals(member.only())),
        _ -> false);
  }

  /**
   * Finds a member.
   *
   * @param replaces tests whether a member makes a lapsed invite with the same name irrelevant
   * @param counts tests whether a removed member is relevant beside a current member
   */
  private Cid find(String text, BiPredicate<Member, Member> replaces, Predicate<Member> counts) {
    String nameOrId = text.strip();
    Accounts accounts = new Accounts(executor.await(members::state));
    List<Member> matches = findMatches(accounts, nameOrId);
    List<Member> named =
        matches.stream().filter(one -> nameOrId.equalsIgnoreCase(nameOf(one))).toList();
    List<Member> found = new ArrayList<>(matches);
    for (Member one : named) {
      if (isLapsedInvite(one)
          ? matches.stream().anyMatch(other -> !isLapsedInvite(other) && replaces.test(one, other))
          : one.role().isEmpty()
              && named.stream().anyMatch(other -> succeeds(other, one))
              && !counts.test(one)) {
        found.remove(one);
      }
    }
    if (found.stream().map(one -> accounts.idOf(one.id())).distinct().count() == 1) {
      return accounts.idOf(found.get(0).id());
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "no member has the name '"
              + text
              + "' or an id with that prefix (at least 4 characters); list the members to see"
              + " their names and ids");
    }
    throw new IllegalArgumentException(
        found.size()
            + " members match '"
            + text
            + "': specify the member by id, one of "
            + found.stream().map(one -> Members.id(one.id())).collect(Collectors.joining(", ")));
  }

  /** Returns true for an invite that has expired or was revoked without being used. */
  private static boolean isLapsedInvite(Member member) {
    return member.invites().isEmpty() && member.devices().isEmpty();
  }

  /** A device that has chosen its own name must not take the name that an admin has given. */
  private boolean succeeds(Member member, Member removed) {
    return member.role().isPresent()
        && !isLapsedInvite(member)
        && (isNamedByInviter(member) || !isNamedByInviter(removed));
  }

  /**
   * Returns the members with an id, a name or a prefix of an id. A device chooses its own name, so
   * such a name must not take precedence over the id of another member.
   */
  private List<Member> findMatches(Accounts accounts, String nameOrId) {
    List<Member> all = accounts.list();
    String idPrefix = nameOrId.toLowerCase(Locale.ROOT);
    List<Member> byId =
        all.stream()
            .filter(
                one ->
                    idPrefix.length() >= ID_CHARS_MIN
                        && one.id().digest().hex().startsWith(idPrefix))
            .toList();
    if (!byId.isEmpty() && idPrefix.length() >= ID_CHARS) {
      return byId;
    }
    List<Member> byName =
        all.stream().filter(one -> nameOrId.equalsIgnoreCase(nameOf(one))).toList();
    return byName.stream().anyMatch(this::isNamedByInviter)
        ? byName
        : Stream.concat(byName.stream(), byId.stream()).distinct().toList();
  }

  private boolean isNamedByInviter(Member member) {
    return !executor.await(() -> members.nameOf(member)).orElse("").isEmpty();
  }
}
