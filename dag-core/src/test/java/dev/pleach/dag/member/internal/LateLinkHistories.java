package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Builds the member logs of a theft around a recovery link that was added later. The owner's
 * devices write a fixed history. The thief then takes every sequence of steps, each at any position
 * of that history, and after any of the thief's earlier steps.
 */
final class LateLinkHistories {
  static final byte[] PAPER = digest("paper");

  private static final byte[] FORGED = digest("the link of the thief");
  private static final byte[] BACKUP = digest("backup");
  private static final DocumentId DOCUMENT = DocumentId.of(digest("members"));

  /** The devices. The phone has created a backup, and has then added the laptop and the tablet. */
  enum Party {
    PHONE,
    LAPTOP,
    TABLET,
    /** The honest device that uses the recovery link. */
    REPLACEMENT,
    /** The device that restores the backup. */
    RESTORED,
    /** A further device of the thief. */
    ACCOMPLICE;

    SigningKey peerKey() {
      return TestDevice.key("peer " + this);
    }

    PublicKey device() {
      return peerKey().publicKey();
    }

    AuthorId author() {
      return AuthorId.of(TestDevice.key("author " + this).publicKey());
    }
  }

  /** What has happened to the first phone before the theft. */
  enum Phone {
    ACTIVE,
    SIGNED_OUT,
    REMOVED
  }

  /** A step of the thief, with its last entry. */
  private record Step(String text, Block last) {}

  final MemberLog log;

  /** The device of the owner that has removed the stolen device. */
  final Party honest;

  private final Random random = new Random(1);
  private final Map<Party, MemberEntries> factories = new HashMap<>();
  private final Map<Cid, Block> blocks = new HashMap<>();
  private final Map<String, Block> positions = new LinkedHashMap<>();
  private final Map<String, UnaryOperator<List<Block>>> actions = new LinkedHashMap<>();
  private final Map<String, Optional<Block>> results = new HashMap<>();
  private final Block end;

  /**
   * Writes the history of the owner.
   *
   * @param hasLink whether the most senior device adds a link, with which a replacement recovers
   * @param isSigned whether the phone signs that link with the one-time key, while it is active
   */
  LateLinkHistories(Phone phone, boolean hasLink, boolean isSigned, Party stolen) {
    Founding founding =
        Founding.create(
            Party.PHONE.peerKey(),
            Party.PHONE.author(),
            "",
            false,
            Optional.empty(),
            isSigned,
            random::nextBytes);
    log = new MemberLog(founding.database());
    List<Block> genesis = append(Party.PHONE, List.of(), _ -> founding.entry());
    List<Block> at =
        append(Party.PHONE, genesis, state -> entries(Party.PHONE).inviteByArchive(state, BACKUP));
    if (stolen != Party.TABLET) {
      positions.put("at the backup", at.getFirst());
    }
    at = addDevice(Party.PHONE, Party.TABLET, addDevice(Party.PHONE, Party.LAPTOP, at));
    positions.put("before the link", at.getFirst());
    if (isSigned) {
      at = addOwnersLink(Party.PHONE, founding.oneTimeSeed(), stolen, at);
    }
    at =
        switch (phone) {
          case ACTIVE -> at;
          case SIGNED_OUT -> removeVoluntarily(Party.PHONE, Party.PHONE, at);
          case REMOVED -> remove(Party.LAPTOP, Party.PHONE, at);
        };
    Party senior = phone == Phone.ACTIVE ? Party.PHONE : Party.LAPTOP;
    honest = hasLink ? Party.REPLACEMENT : senior;
    defineActions(stolen, senior, genesis.getFirst().cid());
    if (hasLink) {
      at =
          recover(
              honest, PAPER, isSigned ? at : addOwnersLink(senior, Optional.empty(), stolen, at));
    }
    // The removal of the phone also cancels its backup.
    end = remove(honest, stolen == Party.RESTORED ? Party.PHONE : stolen, at).getFirst();
    positions.put("at the end", end);
  }

  private List<Block> addOwnersLink(
      Party author, Optional<byte[]> oneTimeSeed, Party stolen, List<Block> at) {
    List<Block> added =
        append(author, at, state -> entries(author).addRecoveryKey(state, PAPER, oneTimeSeed));
    byte[] payload = added.getFirst().payload();
    positions.put("after the link", added.getFirst());
    actions.put(
        "copies the addition of the owner",
        links ->
            append(
                stolen,
                links,
                state ->
                    entries(stolen)
                        .validateAndEncode(state, EntryCodec.decode(payload).orThrow())));
    return added;
  }

  private void defineActions(Party stolen, Party senior, Cid founder) {
    Party accomplice = Party.ACCOMPLICE;
    if (stolen == Party.RESTORED) {
      actions.put("restores the backup", at -> join(stolen, BACKUP, at));
    }
    actions.put("adds a device", at -> addDevice(stolen, accomplice, at));
    actions.put("adds an owner", at -> addOwner(stolen, at));
    actions.put("removes " + honest, at -> remove(stolen, honest, at));
    actions.put("signs out", at -> removeVoluntarily(stolen, stolen, at));
    actions.put("signs out " + senior, at -> removeVoluntarily(stolen, senior, at));
    actions.put(
        "adds a link, and recovers", at -> recover(stolen, FORGED, addLink(stolen, FORGED, at)));
    for (Party thief : List.of(stolen, accomplice)) {
      actions.put(thief + " removes all others", at -> removeOthers(thief, at));
      actions.put(
          thief + " removes the founder",
          at ->
              decide(
                  thief,
                  at,
                  entries ->
                      entries.assign(
                          founder, Optional.empty(), Set.of(), () -> MemberActions.NOTHING)));
      actions.put(thief + " adds a link", at -> addLink(thief, FORGED, at));
      actions.put(thief + " recovers", at -> recover(thief, FORGED, at));
    }
  }

  /** Passes the description and the resulting state of each history to a check. */
  void forEach(int stepsMax, BiConsumer<List<String>, MemberState> check) {
    extend(List.of(), stepsMax, new HashSet<>(), check);
  }

  private void extend(
      List<Step> steps,
      int remaining,
      Set<Set<Cid>> known,
      BiConsumer<List<String>, MemberState> check) {
    check.accept(
        steps.stream().map(Step::text).toList(),
        stateAt(headsOf(Stream.concat(Stream.of(end), steps.stream().map(Step::last)).toList())));
    if (remaining == 0) {
      return;
    }
    findPlaces(steps)
        .forEach(
            (links, place) -> {
              for (String action : actions.keySet()) {
                List<Step> next = new ArrayList<>(steps);
                attempt(action, links)
                    .ifPresent(last -> next.add(new Step(action + " " + place, last)));
                Set<Cid> key = new HashSet<>(cids(next.stream().map(Step::last).toList()));
                if (key.size() > steps.size() && known.add(key)) {
                  extend(next, remaining - 1, known, check);
                }
              }
            });
  }

  /** Returns the possible links of the next step, each with a description. */
  private Map<List<Block>, String> findPlaces(List<Step> steps) {
    Map<List<Block>, String> places = new LinkedHashMap<>();
    for (int bits = 0; bits < 1 << steps.size(); bits++) {
      for (Map.Entry<String, Block> position : positions.entrySet()) {
        List<Block> seen = new ArrayList<>(List.of(position.getValue()));
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
          if ((bits >> i & 1) == 1) {
            seen.add(steps.get(i).last());
            numbers.add(i + 1);
          }
        }
        places.putIfAbsent(headsOf(seen), position.getKey() + " after the steps " + numbers);
      }
    }
    return places;
  }

  /** Returns the last entry of an action, or empty if an entry would be invalid. */
  private Optional<Block> attempt(String action, List<Block> links) {
    return results.computeIfAbsent(
        action + cids(links),
        _ -> {
          try {
            return Optional.of(actions.get(action).apply(links).getFirst());
          } catch (IllegalStateException _) {
            return Optional.empty();
          }
        });
  }

  private List<Block> addLink(Party party, byte[] secret, List<Block> at) {
    return append(
        party, at, state -> entries(party).addRecoveryKey(state, secret, Optional.empty()));
  }

  private List<Block> recover(Party party, byte[] secret, List<Block> at) {
    MemberLog withoutKeys = new MemberLog(log.database());
    return append(party, at, state -> entries(party).recover(withoutKeys, state, secret, ""));
  }

  private List<Block> removeOthers(Party party, List<Block> at) {
    List<Block> links = at;
    for (Party other : Party.values()) {
      if (other != party
          && other != Party.ACCOMPLICE
          && stateAt(links).role(other.device()).isPresent()) {
        links = remove(party, other, links);
      }
    }
    if (links.equals(at)) {
      throw new IllegalStateException("no other device is active");
    }
    return links;
  }

  private List<Block> remove(Party party, Party other, List<Block> at) {
    return decide(
        party, at, entries -> entries.removeDevice(other.device(), MemberActions.NOTHING));
  }

  private List<Block> removeVoluntarily(Party party, Party other, List<Block> at) {
    return decide(party, at, entries -> entries.removeDeviceVoluntarily(other.device()));
  }

  private List<Block> decide(
      Party party, List<Block> at, Function<RevocationEntries, List<byte[]>> decision) {
    List<Block> links = at;
    for (byte[] entry : decision.apply(entries(party).revocations(stateAt(at)))) {
      links = append(party, links, _ -> entry);
    }
    return links;
  }

  private List<Block> addDevice(Party inviter, Party device, List<Block> at) {
    byte[] secret = digest("invite " + device);
    return join(
        device,
        secret,
        append(
            inviter,
            at,
            state -> entries(inviter).inviteOwnDevice(state, OptionalLong.empty(), secret)));
  }

  private List<Block> addOwner(Party inviter, List<Block> at) {
    byte[] secret = digest("invite an owner");
    return join(
        Party.ACCOMPLICE,
        secret,
        append(
            inviter,
            at,
            state ->
                entries(inviter)
                    .invite(state, Role.OWNER, Set.of(), OptionalLong.empty(), "", secret)));
  }

  private List<Block> join(Party party, byte[] secret, List<Block> at) {
    MemberLog past = new MemberLog(log.database());
    ancestors(at).forEach(node -> past.add(blocks.get(node.cid())));
    return append(party, at, _ -> entries(party).join(past, secret, ""));
  }

  /** The factory validates each entry with the validator that also checks received entries. */
  private MemberEntries entries(Party party) {
    return factories.computeIfAbsent(
        party,
        _ ->
            new MemberEntries(
                log.database(),
                party.peerKey(),
                party.author(),
                new Keyring(party.peerKey()),
                random::nextBytes));
  }

  private List<Block> append(Party party, List<Block> links, Function<MemberState, byte[]> entry) {
    byte[] payload = entry.apply(stateAt(links));
    Block block =
        Block.append(
            party.author(), DOCUMENT, Optional.empty(), links, Block.TYPE_MEMBERS, 1, payload);
    log.add(block);
    blocks.putIfAbsent(block.cid(), block);
    return List.of(blocks.get(block.cid()));
  }

  /** Returns some entries and their ancestors, in log order. */
  private Set<EntryNode> ancestors(List<Block> heads) {
    Set<EntryNode> found = new TreeSet<>();
    List<EntryNode> pending = new ArrayList<>(cids(heads).stream().map(log::requireNode).toList());
    while (!pending.isEmpty()) {
      EntryNode next = pending.removeLast();
      if (found.add(next)) {
        pending.addAll(next.links());
      }
    }
    return found;
  }

  private List<Block> headsOf(List<Block> some) {
    Set<Cid> heads = new TreeSet<>(cids(some));
    ancestors(some).forEach(node -> node.links().forEach(link -> heads.remove(link.cid())));
    return heads.stream().map(blocks::get).toList();
  }

  private static List<Cid> cids(List<Block> some) {
    return some.stream().map(Block::cid).toList();
  }

  private MemberState stateAt(List<Block> heads) {
    return log.at(cids(heads));
  }
}
