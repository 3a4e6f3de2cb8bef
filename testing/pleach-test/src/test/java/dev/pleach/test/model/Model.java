package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.test.DeviceSnapshot;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records the writes, erasures, purges and attachments of a scenario. {@link Ledger} records the
 * commits.
 */
final class Model {
  /** All tracked writes by token, including the writes that were never stored. */
  final Map<String, Write> writes = new LinkedHashMap<>();

  /** The edits of each acknowledged call. */
  final List<List<Edit>> revertible = new ArrayList<>();

  final Set<Write> replacements = new HashSet<>();

  /** The writes of the field that the write rule reserves for admins. */
  final Set<Write> prices = new HashSet<>();

  /** The edits that a call of {@code revert} has made. */
  final Set<Edit> reverts = new HashSet<>();

  /** The character or tree node that each write has added. */
  final Map<Write, String> added = new HashMap<>();

  /** The character, or the tree node with its descendants, that each write has deleted. */
  final Map<Write, List<String>> deleted = new HashMap<>();

  /** The mark that each write has put on its character. */
  final Map<Write, String> marks = new HashMap<>();

  static final String SHARED_MARK = "list";

  /** The characters from which a write has removed the shared mark. */
  final Set<String> unmarked = new HashSet<>();

  /** The list of tags that each write has set. */
  final Map<Write, List<Value>> tags = new HashMap<>();

  /** The conflicting lists of tags that each write has replaced, with the visible list first. */
  final Map<Write, List<Value>> replacedTags = new HashMap<>();

  /** The sign-ins whose end a device has acknowledged, and has not lost by a restore. */
  final Set<SignIn> signedOut = new HashSet<>();

  Optional<Invite> recoveryLink = Optional.empty();

  /** The invites that a later step may use, the oldest first. */
  final Queue<SignIns.Invitation> unusedInvites = new ArrayDeque<>();

  /** The number of members that {@link JoinActions} has invited. */
  int guests;

  /** The names of the collections that a device has dropped everywhere or erased. */
  final Set<String> dropped = new HashSet<>();

  /** The names of the collections that a device has erased. */
  final Set<String> erasedCollections = new HashSet<>();

  /** For each device, the incarnations whose erasure the device has acknowledged. */
  final Map<String, Set<TrackedDocument>> erased = new HashMap<>();

  final List<Purge> purges = new ArrayList<>();

  /** For each device, the number of times that the device has discarded data. */
  final Map<String, Integer> discards = new HashMap<>();

  final Map<Attachment, byte[]> attachments = new HashMap<>();
  final AttachmentExpiry attachmentExpiry = new AttachmentExpiry();

  /** The devices that have ever stored each attachment. */
  final Map<Attachment, Set<String>> holders = new HashMap<>();

  /** The devices that have discarded unsent work, by a restore or with {@code DISCARD}. */
  final Set<String> restored = new HashSet<>();

  /** The devices whose clock has been years behind, so that their invites have expired at once. */
  final Set<Peer> behindByYears = new HashSet<>();

  String hostName = "host";

  /** The current host with its keys, before it has stored anything. */
  Optional<DeviceSnapshot> emptyHost = Optional.empty();

  Optional<byte[]> hostArchive = Optional.empty();

  /**
   * Describes an acknowledged purge of one document.
   *
   * @param discards the author's entry in {@link #discards} at the time of the purge
   * @param deadWrites the writes whose secrets the author had seen overwritten
   */
  record Purge(String author, int discards, DocumentId document, List<Write> deadWrites) {}

  Write newWrite(
      Peer peer, DocumentLocation location, Optional<String> replaced, BigDecimal amount) {
    Write write = new Write(writes.size() + 1, peer.name(), location, replaced, amount);
    writes.put(write.token(), write);
    return write;
  }

  /** Returns the tracked writes that a document shows, with any duplicates. */
  List<Write> writesIn(Document document) {
    Stream<Value> inFields =
        document.fields().entrySet().stream()
            .filter(field -> field.getKey().startsWith(Write.FIELD_PREFIX))
            .map(Map.Entry::getValue);
    return Stream.concat(inFields, document.list("log").orElse(List.of()).stream())
        .filter(token -> token instanceof Value.Text) // A purged element that returns is null.
        .map(token -> writes.get(((Value.Text) token).value()))
        .toList();
  }
}
