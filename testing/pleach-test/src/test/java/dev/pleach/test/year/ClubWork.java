package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.test.year.ClubApp.Expense;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Performs the edits of the club's members, and records them in the ledger. */
final class ClubWork {
  /** The address of an expense or approval. */
  record Entry(String collection, String id) {
    static Entry parse(String ledgerId) {
      int slash = ledgerId.indexOf('/');
      return new Entry(ledgerId.substring(0, slash), ledgerId.substring(slash + 1));
    }

    String ledgerId() {
      return collection + "/" + id;
    }

    Optional<Expense> findOn(ClubApp app) {
      return app.expense(collection, id);
    }
  }

  private final Year<ClubApp> year;
  private final World world;
  private final ClubReceipts receipts;
  private final List<Entry> expenses = new ArrayList<>();
  private final List<Entry> unapproved = new ArrayList<>();

  ClubWork(Year<ClubApp> year, ClubReceipts receipts) {
    this.year = year;
    this.receipts = receipts;
    world = year.world;
  }

  List<Entry> expenses() {
    return List.copyOf(expenses);
  }

  List<Entry> unapproved() {
    return List.copyOf(unapproved);
  }

  /** Adds an expense with a receipt to the newest book that the device lists. */
  void addExpense(Device<ClubApp> device) {
    if (!year.devices.isReady(device) || device.app.books().isEmpty()) {
      return;
    }
    List<String> books = device.app.books();
    Entry entry = new Entry(books.get(books.size() - 1), device.app.newId(world.nextSerial()));
    String title = world.word();
    BigDecimal amount = nextAmount();
    Photo receipt = Photo.next(world);
    String id = entry.ledgerId();
    Operation operation =
        new Operation("add an expense")
            .in(entry.collection())
            .keep(id)
            .set(id, "title", title)
            .set(id, "amount", amount)
            .set(id, receipt.field(), ONCE);
    year.write(
        device,
        operation,
        () -> device.app.add(entry.collection(), entry.id(), title, amount, receipt.bytes()));
    if (year.devices.isReady(device)) {
      entry
          .findOn(device.app)
          .ifPresent(
              stored -> {
                expenses.add(entry);
                unapproved.add(entry);
                receipts.add(entry.collection(), stored.receipt(), device);
              });
    }
  }

  private BigDecimal nextAmount() {
    return BigDecimal.valueOf(500 + world.nextSerial(), 2);
  }

  /** Corrects the amount of the user's latest expense. */
  void correctExpense(Device<ClubApp> device) {
    if (!year.devices.isReady(device)) {
      return;
    }
    String prefix = device.members().self().orElseThrow().id() + ":";
    List<Entry> own = expenses.stream().filter(entry -> entry.id().startsWith(prefix)).toList();
    if (!own.isEmpty()) {
      Entry entry = own.get(own.size() - 1);
      entry.findOn(device.app).ifPresent(seen -> correct(device, entry, seen));
    }
  }

  private void correct(Device<ClubApp> device, Entry entry, Expense seen) {
    BigDecimal amount = nextAmount();
    Operation operation =
        new Operation("correct an amount")
            .in(entry.collection())
            .replace(entry.ledgerId(), "amount", seen.amount(), amount);
    year.write(device, operation, () -> device.app.correct(entry.collection(), seen, amount));
  }

  void approve(Device<ClubApp> treasurer, Entry entry, Expense seen) {
    Entry approval = new Entry(ClubApp.APPROVALS, treasurer.app.newId(world.nextSerial()));
    String id = approval.ledgerId();
    Operation operation = new Operation("approve").keep(id).set(id, "amount", seen.amount());
    if (year.write(treasurer, operation, () -> treasurer.app.approve(approval.id(), seen))) {
      unapproved.remove(entry);
    }
  }
}
