package expenses;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.*;
import dev.pleach.docdb.Invite;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.SyncReason;
import java.io.*;
import java.nio.file.Path;
import java.util.*;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads and writes the club's database on one device. The methods block. Not thread-safe. */
final class ExpenseBook {
  /** An admin's approval, with a copy of the expense that the admin has seen. */
  record Approval(String id, Expense expense) {}

  /** One of the values that were written concurrently to a field. */
  record Choice(String field, Value value, String label) {}

  record Row(Expense expense, String payer, boolean isApproved, List<Choice> choices) {}

  record Snapshot(
      boolean isJoined, boolean isAdmin, boolean canUndo, String status, List<Row> rows) {}

  private static final String NAME = "club";
  private static final String NO_PERMISSION =
      "This device may not make this change. Sync and try again, or ask the treasurer.";

  private final Pleach pleach;
  private Runnable onChange;
  private Database database; // Null until the device has an invite.
  private TypedCollection<Expense> expenses; // Null until the collections have arrived.
  private TypedCollection<Approval> approvals;
  private UndoManager undo;

  ExpenseBook(Pleach pleach) {
    this.pleach = pleach;
  }

  /** Opens or creates the database. The next start completes an interrupted creation. */
  static Database create(Pleach pleach, String owner, Consumer<String> showRecoveryLink) {
    DatabaseOptions options =
        DatabaseOptions.defaults()
            .withMemberName(owner)
            .withRecoveryLink(link -> showRecoveryLink.accept(RecoveryLinks.formatInGroups(link)));
    Database club = pleach.privateDatabase(NAME, options);
    club.createCollection("expenses");
    club.createCollection("approvals");
    if (club.rules("approvals").equals(CollectionRules.NONE)) {
      club.setRules("expenses", CollectionRules.NONE.withCreatorOnly());
      club.setRules(
          "approvals", CollectionRules.NONE.withInsertOnly().withField("expense", Role.ADMIN));
    }
    return club;
  }

  /** Starts to report changes and background failures. The listeners run on Pleach's threads. */
  void start(Runnable onChange, Consumer<String> onProblem) {
    this.onChange = onChange;
    pleach.watchProblems(problem -> Messages.describe(problem).ifPresent(onProblem));
    pleach.findDatabase(NAME).ifPresent(this::use);
  }

  String invite(String name) {
    try {
      return database.members().invite(InviteTerms.of(Role.WRITE).withName(name)).link();
    } catch (NotAllowedException e) {
      throw explainRefusal(e, "Only the treasurer can invite members. Ask the treasurer.");
    }
  }

  void join(String link) {
    Invite invite = parseInvite(link);
    if (database != null && !database.id().equals(invite.database())) {
      if (!database.collectionNames().isEmpty()) {
        throw new RefusalException(
            "This invite is for another club. Ask the treasurer of your club for an invite.");
      }
      pleach.leaveDatabase(database.id()); // The former link was wrong.
    }
    use(pleach.join(invite).setName(NAME));
  }

  /** Parses a link, and refuses the links with which this device would wait forever. */
  private static Invite parseInvite(String link) {
    Invite invite;
    try {
      invite = Invite.parse(link);
    } catch (IllegalArgumentException e) {
      throw new RefusalException(
          "The invite link is incomplete or mistyped. Copy the whole link again. After"
              + " \"pleach:\", a link has only letters and the digits 2 to 7.",
          e);
    }
    if (invite.secret().isEmpty()) {
      throw new RefusalException(
          "This link is no invite to a club. Ask the treasurer for an invite.");
    }
    if (invite.secret().get().kind() == InviteSecret.Kind.RECOVERY) {
      throw new RefusalException(
          "This link is the treasurer's recovery link, which must stay secret."
              + " Ask the treasurer for an invite.");
    }
    return invite;
  }

  private void use(Database club) {
    database = club;
    database.watchSyncState(state -> onChange.run());
  }

  void setOnline(boolean isOnline) {
    pleach.setOnline(isOnline);
  }

  /** Inserts an expense, or writes the changed fields, so that edits of other fields stay. */
  void save(Expense seen, Expense changed) {
    if (seen.id() == null) {
      write(NO_PERMISSION, () -> expenses.insertOne(changed));
    } else {
      update(seen, () -> expenses.updateOne(seen, changed));
    }
  }

  private void update(Expense seen, Supplier<UpdateResult> update) {
    boolean isOwn = database.members().self().filter(self -> isPayer(self, seen)).isPresent();
    String rule =
        "Only the member who paid and the treasurer can change this expense. Ask one of them.";
    if (write(isOwn ? NO_PERMISSION : rule, update).matchedCount() == 0) {
      throw new RefusalException("Another member has removed this expense. Add the expense again.");
    }
  }

  /** Runs a write. Pleach enforces the rules, and the book only explains a refusal. */
  private <T> T write(String rule, Supplier<T> write) {
    try {
      return write.get();
    } catch (NotAllowedException | NotAMemberException e) {
      throw explainRefusal(e, rule);
    }
  }

  /** Names a removal or a role that forbids all writes, and otherwise the rule of the action. */
  private RefusalException explainRefusal(RuntimeException cause, String rule) {
    if (isRemoved(database.syncState())) {
      return new RefusalException(Messages.REMOVED, cause);
    }
    if (role().filter(Role::mayWrite).isEmpty()) {
      return new RefusalException(
          "You can only read the book. Ask the treasurer for the right to make changes.", cause);
    }
    return new RefusalException(rule, cause);
  }

  private static boolean isRemoved(SyncState state) {
    return state.reason().equals(Optional.of(SyncReason.REMOVED));
  }

  private Optional<Role> role() {
    return database.members().self().flatMap(Member::role);
  }

  void attachReceipt(Expense seen, Path file) throws IOException {
    Optional<Attachment> receipt = Optional.of(pleach.attachments().put(file));
    save(seen, new Expense(seen.id(), seen.created(), seen.title(), seen.amount(), receipt));
  }

  /** Opens a receipt, which the first read downloads from the host. Thread-safe. */
  InputStream openReceipt(Expense expense) {
    return pleach.attachments().open(expense.receipt().orElseThrow());
  }

  void approve(Expense seen) {
    write(
        "Only the treasurer can approve an expense. Ask the treasurer for the approval.",
        () -> approvals.insertOne(new Approval(null, seen)));
    undo.clear(); // An approval is final, so "Undo" would surprise the user with an earlier step.
  }

  void resolve(Expense expense, Choice choice) {
    Update keep = Update.resolve(choice.field(), all -> choice.value());
    update(expense, () -> expenses.updateOne(Filter.eq("_id", expense.id()), keep));
  }

  void undo() {
    if (write(NO_PERMISSION, undo::undoStep) == UndoResult.NOTHING_TO_REVERT) {
      throw new RefusalException(
          "Nothing was undone, because another member has edited the expense since."
              + " Select the expense, and enter the values that you want.");
    }
  }

  /** Returns everything that the window displays. */
  Snapshot read() {
    if (database == null) {
      return new Snapshot(false, false, false, "Paste an invite link to join.", List.of());
    }
    SyncState state = database.syncState();
    String hint = state.reason().map(Messages::describe).orElse("");
    Optional<Role> role = role();
    if (expenses == null) {
      if (!database.collectionNames().containsAll(List.of("expenses", "approvals"))
          || role.isEmpty()) {
        return new Snapshot(
            false, false, false, (isRemoved(state) ? "" : "Joining. ") + hint, List.of());
      }
      openCollections();
    }
    Set<Expense> approved = new HashSet<>();
    approvals.find().toList().forEach(approval -> approved.add(approval.expense()));
    List<Row> rows = new ArrayList<>();
    for (Expense expense : expenses.find().sort(Sort.ascending("created")).toList()) {
      rows.add(new Row(expense, payer(expense), approved.contains(expense), choices(expense)));
    }
    if (isRemoved(state)) {
      return new Snapshot(false, false, false, hint, rows); // The user can join with a new invite.
    }
    String saved = state.isSaved() ? "All saved. " : "Not saved on the host yet. ";
    String status = (state.isComplete() ? "" : "Loading. ") + saved + hint;
    return new Snapshot(
        true, role.filter(Role::mayInvite).isPresent(), undo.canUndo(), status, rows);
  }

  private void openCollections() {
    expenses = database.collection("expenses", Expense.class);
    approvals = database.collection("approvals", Approval.class);
    undo = database.undoManager("expenses");
    expenses.documents().watch(event -> onChange.run());
    expenses.documents().watchConflicts(onChange);
    approvals.documents().watch(event -> onChange.run());
  }

  /** Returns true for the creator. The rules ensure that an id begins with the creator's id. */
  private static boolean isPayer(Member member, Expense expense) {
    return expense.id().startsWith(member.id() + ":");
  }

  private String payer(Expense expense) {
    return database.members().list().stream()
        .filter(member -> isPayer(member, expense))
        .map(Member::name)
        .findFirst()
        .orElse("");
  }

  private List<Choice> choices(Expense expense) {
    List<Choice> choices = new ArrayList<>();
    for (Conflict conflict : expenses.conflicts(Filter.eq("_id", expense.id())).toList()) {
      String field = conflict.path();
      Map<Value, String> authors = ConflictAuthors.find(expenses.documents(), conflict);
      for (Value value : conflict.values()) {
        Object plain = Document.of("value", value).toMap().get("value");
        String label = authors.getOrDefault(value, "a member") + "'s " + field;
        choices.add(
            new Choice(field, value, field.equals("receipt") ? label : label + ": " + plain));
      }
    }
    return choices;
  }
}
