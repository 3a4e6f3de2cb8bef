package expenses;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.*;
import dev.pleach.docdb.Invite;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import java.io.*;
import java.nio.file.Path;
import java.util.*;
import java.util.function.Consumer;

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
        DatabaseOptions.defaults().withMemberName(owner).withRecoveryLink(showRecoveryLink);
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
    pleach.watchProblems(
        problem -> {
          if (problem.kind() != Problem.Kind.DIAL_FAILED) {
            onProblem.accept(problem.message());
          }
        });
    pleach.findDatabase(NAME).ifPresent(this::use);
  }

  String invite(String name) {
    return database.members().invite(InviteTerms.of(Role.WRITE).withName(name)).link();
  }

  void join(String link) {
    Invite invite = Invite.parse(link.strip());
    if (!invite.database().isPrivate()) {
      throw new IllegalArgumentException(
          "This link is no invite to a club. Ask the treasurer for an invite.");
    }
    if (database != null && !database.id().equals(invite.database())) {
      pleach.leaveDatabase(database.id()); // The former link was wrong.
    }
    use(pleach.join(invite).setName(NAME));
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
      expenses.insertOne(changed);
    } else if (expenses.updateOne(seen, changed).matchedCount() == 0) {
      throw new IllegalStateException("Another member has removed this expense.");
    }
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
    approvals.insertOne(new Approval(null, seen));
    undo.clear(); // An approval is final, so "Undo" would surprise the user with an earlier step.
  }

  void resolve(Expense expense, Choice choice) {
    expenses.updateOne(
        Filter.eq("_id", expense.id()), Update.resolve(choice.field(), all -> choice.value()));
  }

  void undo() {
    if (undo.undoStep() == UndoResult.NOTHING_TO_REVERT) {
      throw new IllegalStateException(
          "Nothing was undone, because another member has edited the expense since.");
    }
  }

  /** Returns everything that the window displays. */
  Snapshot read() {
    if (database == null) {
      return new Snapshot(false, false, false, "Paste an invite link to join.", List.of());
    }
    SyncState state = database.syncState();
    String hint = state.reason().map(SyncReason::remedy).orElse("");
    Optional<Role> role = database.members().self().flatMap(Member::role);
    if (expenses == null) {
      if (!database.collectionNames().containsAll(List.of("expenses", "approvals"))
          || role.isEmpty()) {
        return new Snapshot(false, false, false, "Joining. " + hint, List.of());
      }
      openCollections();
    }
    Set<Expense> approved = new HashSet<>();
    approvals.find().toList().forEach(approval -> approved.add(approval.expense()));
    List<Row> rows = new ArrayList<>();
    for (Expense expense : expenses.find().sort(Sort.ascending("created")).toList()) {
      rows.add(new Row(expense, payer(expense), approved.contains(expense), choices(expense)));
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

  /** Returns the creator's name. The rules ensure that an id begins with the creator's id. */
  private String payer(Expense expense) {
    return database.members().list().stream()
        .filter(member -> expense.id().startsWith(member.id() + ":"))
        .map(Member::name)
        .findFirst()
        .orElse("");
  }

  private List<Choice> choices(Expense expense) {
    List<Choice> choices = new ArrayList<>();
    for (Conflict conflict : expenses.conflicts(Filter.eq("_id", expense.id())).toList()) {
      for (Value value : conflict.values()) {
        Object plain = Document.of("value", value).toMap().get("value");
        choices.add(new Choice(conflict.path(), value, conflict.path() + ": " + plain));
      }
    }
    return choices;
  }
}
