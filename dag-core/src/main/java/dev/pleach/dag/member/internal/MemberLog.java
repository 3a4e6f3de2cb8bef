package dev.pleach.dag.member.internal;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.member.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Stores the entries of the member log of one private database, and computes the membership state
 * from them.
 *
 * <p>The state after a set of blocks depends only on those blocks and their ancestors, regardless
 * of which other blocks were added and in which order.
 *
 * <p>Not thread-safe, but the returned {@link MemberState} instances are thread-safe.
 */
public final class MemberLog {
  /** The maximum number of cached states for lists of several heads. */
  private static final int MERGED_MAX = 256;

  private final DatabaseId database;
  private final Map<Cid, EntryNode> nodes = new HashMap<>();
  private final Map<Cid, MemberState> stateAfter = new HashMap<>();
  private final List<EntryNode> insertionOrder = new ArrayList<>();
  private final List<EntryNode> recoveryKeyAdditions = new ArrayList<>();
  private final Map<Cid, EntryNode> heads = new TreeMap<>();

  private final Cache<List<Cid>, MemberState> mergedStates =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MERGED_MAX).build();

  /** Creates an empty member log for a database. */
  public MemberLog(DatabaseId database) {
    this.database = database;
  }

  /** Returns the database that this log belongs to. */
  public DatabaseId database() {
    return database;
  }

  /**
   * Returns the id of the database that a genesis entry creates. The id is a hash of the complete
   * entry.
   */
  public static DatabaseId databaseIdOf(byte[] entry) {
    byte[] label = "pleach members 1".getBytes(StandardCharsets.US_ASCII);
    byte[] hashInput = new byte[label.length + entry.length];
    System.arraycopy(label, 0, hashInput, 0, label.length);
    System.arraycopy(entry, 0, hashInput, label.length, entry.length);
    return DatabaseId.of(Digest.sha256(hashInput).bytes());
  }

  /** Returns true if the block was added. */
  public boolean contains(Cid block) {
    return nodes.containsKey(block);
  }

  /**
   * Validates an entry against the state at its links, which must all be in the log. Returns the
   * reason for the rejection, or empty if the entry is valid. The result is a pure function of the
   * block and its ancestors.
   *
   * @throws IllegalArgumentException if a linked block is not in the log
   */
  public Optional<String> refusal(Block block) {
    Optional<String> refusal = EntryValidator.validate(block);
    if (refusal.isPresent()) {
      return refusal;
    }
    Decoded<Entry> decoded = EntryCodec.decode(block.payload());
    if (decoded.refusal().isPresent()) {
      return decoded.refusal();
    }
    Entry entry = decoded.orThrow();
    if (entry instanceof Entry.Genesis != block.links().isEmpty()) {
      return Optional.of(
          "the first entry must have no links, and every other entry must have links");
    }
    return entry instanceof Entry.Genesis begin
        ? refusal(begin, block)
        : new EntryValidator(database, at(directLinks(block)), block.author()).validate(entry);
  }

  private Optional<String> refusal(Entry.Genesis begin, Block block) {
    return databaseIdOf(block.payload()).equals(database)
            && begin.recoveryKey().map(key -> AgreementKey.isUsable(key.point())).orElse(true)
            && begin.certificate().isValidFor(DeviceCertificate.NO_DATABASE, block.author())
        ? Optional.empty()
        : Optional.of("the first entry belongs to another database");
  }

  /**
   * Returns true if the block is a join with an invite that has expired by the given time, or that
   * another device has already used according to this log. Such a block is accepted only if a
   * member has admitted the device earlier.
   *
   * @param nowMillis the current time, in milliseconds since 1970
   */
  public boolean isLateJoin(Block block, long nowMillis) {
    if (EntryValidator.validate(block).isPresent()
        || !(EntryCodec.decode(block.payload()).value().orElse(null) instanceof Entry.Join join)) {
      return false;
    }
    DeviceRecord invite = now().invites().get(join.invite());
    return invite != null
        && (invite.expiresMillis().orElse(Long.MAX_VALUE) < nowMillis
            || (!invite.isSpent() && now().hasExpired(invite))
            || (invite.isSpent() && !invite.isUsedBy(join.certificate().device())));
  }

  /**
   * Adds an entry that {@link #refusal} accepted. The entries that it depends on must have been
   * added first. Adding an entry again has no effect.
   *
   * @throws IllegalArgumentException if a linked block is not in the log
   */
  public void add(Block block) {
    if (nodes.containsKey(block.cid())) {
      return;
    }
    Entry entry = EntryCodec.decode(block.payload()).orThrow();
    List<Cid> directLinks = directLinks(block);
    MemberState before = at(directLinks);
    List<EntryNode> links = directLinks.stream().map(this::requireNode).toList();
    boolean changesPermissions =
        entry instanceof Entry.Invite
            || entry instanceof Entry.InviteDevice
            || entry instanceof Entry.AddRecoveryKey
            || entry instanceof Entry.AssignRole
            || entry instanceof Entry.RemoveDevice
            || entry instanceof Entry.RevokeInvite;
    EntryNode node =
        new EntryNode(
            block.cid(),
            block.height(),
            block.author(),
            links,
            entry,
            changesPermissions
                ? new EntryValidator(database, before, block.author()).authorization(entry)
                : Optional.empty(),
            AccountLink.decode(entry, before),
            entry instanceof Entry.Join join && invitesWriter(before, join.invite()));
    nodes.put(node.cid(), node);
    stateAfter.put(node.cid(), EntryApplier.apply(before, node, CausalContext.SEQUENTIAL));
    insertionOrder.add(node);
    if (entry instanceof Entry.AddRecoveryKey) {
      recoveryKeyAdditions.add(node);
    }
    block.links().forEach(heads::remove);
    heads.put(node.cid(), node);
  }

  /**
   * Returns the links of a block, without the author's previous entry if a parent descends from
   * that entry. A merge goes back until no link skips an entry, so authors who take turns would
   * otherwise make each merge cover the whole log.
   */
  private List<Cid> directLinks(Block block) {
    return block.back().isPresent()
            && requireNode(block.back().get())
                .isAmongAncestorsOf(block.parents().stream().map(this::requireNode))
        ? block.parents()
        : block.links();
  }

  /**
   * Returns the heads that a new block lists in its field {@code c}: sorted, and at most {@link
   * Block#LINKS_MAX}. For a block of a given author, use {@link #heads(AuthorId)}.
   */
  public List<Cid> heads() {
    return highestHeads(List.of());
  }

  /**
   * Returns the heads for a block of this author. If there are more than {@link Block#LINKS_MAX}
   * heads, the result includes a head at which the author is a member.
   */
  public List<Cid> heads(AuthorId author) {
    return highestHeads(
        heads.size() <= Block.LINKS_MAX
            ? List.of()
            : heads.keySet().stream()
                .filter(head -> at(List.of(head)).role(author).isPresent())
                .limit(1)
                .toList());
  }

  private List<Cid> highestHeads(List<Cid> required) {
    if (heads.size() == 1) {
      return List.of(heads.keySet().iterator().next());
    }
    List<Cid> chosen = new ArrayList<>(required);
    heads.values().stream()
        .sorted(Comparator.reverseOrder())
        .map(EntryNode::cid)
        .filter(head -> !required.contains(head))
        .limit(Block.LINKS_MAX - required.size())
        .forEach(chosen::add);
    return chosen.stream().sorted().toList();
  }

  /** Returns true if all given blocks are in the log. */
  public boolean knows(List<Cid> cids) {
    return nodes.keySet().containsAll(cids);
  }

  /**
   * Returns the state after the given blocks and all their ancestors. The state for an empty list
   * has no members.
   *
   * @throws IllegalArgumentException if a block is not in the log
   */
  public MemberState at(List<Cid> cids) {
    if (cids.isEmpty()) {
      return MemberState.EMPTY;
    }
    MemberState known =
        cids.size() == 1 ? stateAfter.get(cids.get(0)) : mergedStates.getIfPresent(cids);
    if (known != null) {
      return known;
    }
    MemberState found =
        ConcurrentEntryResolver.merge(
            cids.stream().map(this::requireNode).toList(),
            node -> stateAfter.getOrDefault(node.cid(), MemberState.EMPTY));
    mergedStates.put(List.copyOf(cids), found);
    return found;
  }

  /** Returns the state after all entries that were added. */
  public MemberState now() {
    return at(List.copyOf(heads.keySet()));
  }

  /**
   * Returns true if a device has a role after some entries and the entry of an invite, or if an
   * entry that is not among their ancestors gives the device a role. Such an entry that removes the
   * device counts too, unless the entry repeats a known removal. So does an admin's removal of a
   * device that has signed out. Entries that are not in the log are ignored.
   */
  public boolean hadRoleSince(PublicKey device, List<Cid> entries, byte[] inviteSeed) {
    List<Cid> known = new ArrayList<>(entries);
    known.addAll(now().invitesWith(InviteKeys.of(inviteSeed)));
    known.removeIf(entry -> !contains(entry));
    // The value is true for the known entries and their ancestors.
    TreeMap<EntryNode, Boolean> pending = new TreeMap<>();
    heads.values().forEach(head -> pending.put(head, false));
    known.forEach(entry -> pending.put(requireNode(entry), true));
    // Two admins may have removed the device before one of them has invited the device again.
    boolean isRemovalKnown =
        Optional.ofNullable(at(known).devices().get(device))
            .filter(row -> isForcedRemoval(row.effectiveChange().node(), device))
            .isPresent();
    while (pending.containsValue(false)) {
      Map.Entry<EntryNode, Boolean> next = pending.pollLastEntry();
      EntryNode node = next.getKey();
      if (!next.getValue()
          && at(List.of(node.cid())).role(device).isPresent()
          && at(node.links().stream().map(EntryNode::cid).toList()).role(device).isEmpty()) {
        return true;
      }
      if (!next.getValue()
          && ((!isRemovalKnown && isForcedRemoval(node, device)) || decidesSignOut(node, device))) {
        return true;
      }
      node.links().forEach(link -> pending.merge(link, next.getValue(), Boolean::logicalOr));
    }
    return at(known).role(device).isPresent();
  }

  private boolean decidesSignOut(EntryNode node, PublicKey device) {
    return node.entry() instanceof Entry.RevokeInvite
        && at(List.of(node.cid()))
            .adminRecords()
            .about(Revocations.subjectOf(device))
            .decisions()
            .stream()
            .filter(one -> one.isVoluntary() && !one.node().equals(node))
            .flatMap(one -> one.listings().stream())
            .anyMatch(listing -> listing.node().equals(node));
  }

  private static boolean invitesWriter(MemberState state, Cid invite) {
    return Optional.ofNullable(state.invites().get(invite))
        .map(row -> state.memberRecords().get(row.member()))
        .flatMap(MemberRecord::role)
        .filter(Role::mayWrite)
        .isPresent();
  }

  private static boolean isForcedRemoval(EntryNode node, PublicKey device) {
    return node.entry() instanceof Entry.RemoveDevice removal
        && removal.device().equals(device)
        && !CutoffMarker.isVoluntary(removal);
  }

  /**
   * Returns the state after the entry of some authors that was added last, or the state without
   * members if the authors have no entry.
   */
  public MemberState afterLastEntryOf(Predicate<AuthorId> authors) {
    for (int i = insertionOrder.size() - 1; i >= 0; i--) {
      if (authors.test(insertionOrder.get(i).author())) {
        return at(List.of(insertionOrder.get(i).cid()));
      }
    }
    return MemberState.EMPTY;
  }

  /** Returns the entries from this index on, in the order in which they were added. */
  List<EntryNode> entriesFrom(int index) {
    return insertionOrder.subList(index, insertionOrder.size());
  }

  List<EntryNode> recoveryKeyAdditions() {
    return recoveryKeyAdditions;
  }

  /** Returns a new set of some entries and their descendants. */
  Set<EntryNode> withDescendants(Set<EntryNode> entries) {
    Set<EntryNode> found = new HashSet<>(entries);
    for (EntryNode node : insertionOrder) {
      if (node.links().stream().anyMatch(found::contains)) {
        found.add(node);
      }
    }
    return found;
  }

  /** Returns a new set of some entries and their ancestors. */
  Set<EntryNode> withAncestors(List<Cid> entries) {
    Set<EntryNode> found = new HashSet<>();
    entries.forEach(cid -> found.add(requireNode(cid)));
    for (int i = insertionOrder.size() - 1; i >= 0; i--) {
      if (found.contains(insertionOrder.get(i))) {
        found.addAll(insertionOrder.get(i).links());
      }
    }
    return found;
  }

  EntryNode requireNode(Cid cid) {
    EntryNode node = nodes.get(cid);
    if (node == null) {
      throw new IllegalArgumentException("not an entry of this member log: " + cid);
    }
    return node;
  }
}
