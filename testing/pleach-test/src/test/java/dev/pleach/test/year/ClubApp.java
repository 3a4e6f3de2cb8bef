package dev.pleach.test.year;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.CollectionRules;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The expense book of the tutorial, with one collection for each accounting period, so that a
 * device can evict closed books. Members record expenses with receipts, and the treasurer approves
 * the expenses.
 */
final class ClubApp extends App {
  static final String TREASURER = "treasurer";
  static final String APPROVALS = "approvals";
  private static final String BOOK_PREFIX = "book-";

  record Expense(String id, String title, BigDecimal amount, Attachment receipt) {}

  record Approval(String id, Expense expense) {}

  ClubApp(Pleach pleach) {
    super(pleach);
    pleach.findDatabase("club").ifPresent(this::use);
  }

  void create(Consumer<String> showRecoveryLink) {
    DatabaseOptions options =
        DatabaseOptions.defaults().withMemberName(TREASURER).withRecoveryLink(showRecoveryLink);
    use(pleach.privateDatabase("club", options));
    database().createCollection(APPROVALS);
    database()
        .setRules(
            APPROVALS, CollectionRules.NONE.withInsertOnly().withField("expense", Role.ADMIN));
  }

  String inviteMember(String name) {
    return database().members().invite(InviteTerms.of(Role.WRITE).withName(name)).link();
  }

  String inviteDevice(String name) {
    return database().members().inviteDevice(name, Optional.of(Duration.ofMinutes(30))).link();
  }

  void join(String link, String deviceName) {
    use(pleach.join(Invite.parse(link), deviceName).setName("club"));
  }

  @Override
  boolean openScreens() {
    return hasDatabase() && database().collectionNames().contains(APPROVALS);
  }

  static String bookName(int number) {
    return String.format("%s%03d", BOOK_PREFIX, number);
  }

  /** Returns the books that the device lists, from the oldest to the current book. */
  List<String> books() {
    return database().collectionNames().stream()
        .filter(name -> name.startsWith(BOOK_PREFIX))
        .sorted()
        .toList();
  }

  void openBook(String book) {
    database().createCollection(book);
    database().setRules(book, CollectionRules.NONE.withCreatorOnly());
  }

  /** Frees the space of a closed book. The call keeps whatever no other device has. */
  void evict(String book) {
    if (books().contains(book)) {
      database().evictCollection(book);
    }
  }

  /** Downloads an evicted book again. */
  void download(String book) {
    database().createCollection(book);
  }

  /** Returns an id that makes the user the creator of a document. */
  String newId(int number) {
    return database().members().self().orElseThrow().id() + ":" + number;
  }

  private TypedCollection<Expense> expenses(String book) {
    return database().collection(book, Expense.class);
  }

  Optional<Expense> expense(String book, String id) {
    return books().contains(book) ? expenses(book).findById(id) : Optional.empty();
  }

  Optional<Approval> approval(String id) {
    return database().collection(APPROVALS, Approval.class).findById(id);
  }

  long count() {
    return database().collection(APPROVALS).countDocuments()
        + books().stream().mapToLong(book -> database().collection(book).countDocuments()).sum();
  }

  void add(String book, String id, String title, BigDecimal amount, byte[] receipt) {
    expenses(book).insertOne(new Expense(id, title, amount, storePhoto(receipt)));
  }

  void correct(String book, Expense seen, BigDecimal amount) {
    expenses(book).updateOne(seen, new Expense(seen.id(), seen.title(), amount, seen.receipt()));
  }

  void approve(String id, Expense seen) {
    database().collection(APPROVALS, Approval.class).insertOne(new Approval(id, seen));
  }

  /** Deletes the club's data after a sign-out. The call keeps whatever no other device has. */
  void deleteLocalData() {
    pleach.deleteDatabase(database().id(), UnsentChanges.KEEP);
    closeDatabase();
  }
}
