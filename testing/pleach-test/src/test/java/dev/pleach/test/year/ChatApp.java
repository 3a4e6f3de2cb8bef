package dev.pleach.test.year;

import account.Account;
import account.Report;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.port.PeerId;
import dev.pleach.replica.CollectionRules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A messenger with a private database for each chat, on the account of {@code examples/account}.
 * The list of chats shows the sync state and the newest messages of every chat.
 */
final class ChatApp extends App {
  static final String MESSAGES = "messages";
  static final int PAGE_SIZE = 20;
  private static final Duration TIMEOUT = StatusChecks.SYNC_TIMEOUT;

  record Message(String id, String order, String from, String text, Optional<Attachment> photo) {}

  final Account account;
  private final String user;

  /** The chats by their addresses, including the chats to which this phone has no access. */
  private final Map<String, Chat> chats = new TreeMap<>();

  private boolean isListOutdated = true;

  ChatApp(Pleach pleach, Account account, String user) {
    super(pleach);
    this.account = account;
    this.user = user;
  }

  @Override
  boolean openScreens() {
    if (isListOutdated && account.isSignedIn()) {
      for (Database database : pleach.databases()) {
        if (!database.id().equals(account.home().id())) {
          open(database).openMessages();
        }
      }
      isListOutdated = false;
    }
    return true;
  }

  private Chat open(Database database) {
    return chats.computeIfAbsent(database.address(), address -> new Chat(database));
  }

  Optional<Chat> chat(String address) {
    return Optional.ofNullable(chats.get(address));
  }

  /** Syncs the account, which can add chats. */
  Report sync() {
    isListOutdated = true;
    return account.sync(TIMEOUT);
  }

  /** Signs in with a link or the paper. */
  Report signIn(String link) {
    isListOutdated = true;
    return account.signIn(link, TIMEOUT);
  }

  Report removePhone(PeerId phone) {
    isListOutdated = true;
    return account.removeDevice(phone, TIMEOUT);
  }

  /** Creates a chat, also offline. A repeated call completes the chat that has the name. */
  Chat create(String name) {
    Database database =
        account.databases().entrySet().stream()
            .filter(entry -> entry.getValue().equals(name))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElseGet(() -> account.create(name));
    database.createCollection(MESSAGES);
    database.setRules(MESSAGES, CollectionRules.NONE.withCreatorOnly());
    Chat chat = open(database);
    chat.openMessages();
    return chat;
  }

  /** Opens an invite link, also offline. */
  Chat join(String link, String name) {
    return open(account.join(link, name));
  }

  /**
   * Deletes a chat from the account and this phone. Returns false if the deletion waits for a peer.
   */
  boolean delete(String address, UnsentChanges unsent) {
    Chat chat = chats.remove(address);
    if (chat == null) {
      return true;
    }
    account.leave(chat.database.id());
    return pleach.deleteDatabase(chat.database.id(), unsent);
  }

  /** One row of the list of chats, with the screen that shows its messages. */
  final class Chat {
    final Database database;
    Optional<SyncState> status = Optional.empty();

    /** The result of a live query, with the newest message first. */
    List<Message> newest = List.of();

    private Optional<TypedCollection<Message>> messages = Optional.empty();

    private Chat(Database database) {
      this.database = database;
      database.watchSyncState(state -> status = Optional.of(state));
    }

    private void openMessages() {
      if (messages.isEmpty() && database.collectionNames().contains(MESSAGES)) {
        TypedCollection<Message> opened = database.collection(MESSAGES, Message.class);
        opened.documents().createIndex(Index.ascending("order"));
        opened.find().sort(Sort.descending("order")).limit(PAGE_SIZE).watch(page -> newest = page);
        messages = Optional.of(opened);
      }
    }

    TypedCollection<Message> messages() {
      return messages.orElseThrow();
    }

    Optional<Message> message(String id) {
      return messages.flatMap(all -> all.findById(id));
    }

    long count() {
      return messages.map(all -> all.documents().countDocuments()).orElse(0L);
    }

    /** Returns this phone's member, unless the phone knows that it has no access. */
    Optional<Member> self() {
      return database.members().self().filter(member -> member.role().isPresent());
    }

    boolean canWrite() {
      return messages.isPresent() && self().isPresent();
    }

    /** Returns an id that makes the user the creator, and sorts after all stored messages. */
    String newId() {
      return self().orElseThrow().id() + ":" + messages().documents().nextId();
    }

    void send(String id, String text, Optional<byte[]> photo) {
      Optional<Attachment> stored = photo.map(ChatApp.this::storePhoto);
      messages().insertOne(new Message(id, orderOf(id), user, text, stored));
    }

    void edit(String id, String text) {
      messages().updateOne(Filter.eq("_id", id), Update.set("text", text));
    }

    /** Cancels the earlier invites of a guest, and returns a link that is valid for a week. */
    String invite(String guest) {
      remove(guest);
      return database.members().invite(InviteTerms.of(Role.WRITE).withName(guest)).link();
    }

    /** Removes a member or an invite. */
    void remove(String name) {
      for (Member member : database.members().list()) {
        if (member.name().equals(name) && member.role().isPresent()) {
          database.members().revoke(member.id());
        }
      }
    }

    /** Returns the members who have joined and still have access, without the host. */
    List<Member> members() {
      return database.members().list().stream()
          .filter(member -> !member.isInvited())
          .filter(member -> member.role().filter(role -> role != Role.RELAY).isPresent())
          .toList();
    }
  }

  /** Returns the part of a message's id by which messages are sorted. */
  static String orderOf(String id) {
    return id.substring(id.indexOf(':') + 1);
  }
}
