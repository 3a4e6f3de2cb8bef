package inspection;

import dev.pleach.crdt.TreePlace;
import dev.pleach.docdb.*;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Implements the operations behind the screens of an app for inspecting flats. All operations work
 * offline.
 */
public final class Inspections {
  /** A checklist item with its sub-items. */
  public record Check(String id, boolean done, List<Check> children) {}

  /** A flat. The first release stored its address in the field {@code street}. */
  public record Flat(String id, String address, String notes, int defects, List<Check> checks) {}

  /** A defect that needs repair. The ids sort in the order in which the defects were found. */
  public record Defect(
      String id, String flat, String title, BigDecimal cost, LocalDate due, Attachment photo) {}

  private static final Mapping<Flat> FLAT =
      Mapping.of(Flat.class).withRenamed("street", "address").withTree("checks");

  private final Pleach pleach;
  private final Database database;
  private final TypedCollection<Flat> flats;
  private final TypedCollection<Defect> defects;
  private final UndoManager undo;

  /** Creates the operations on a database whose collections already exist. */
  public Inspections(Pleach pleach, Database database) {
    this.pleach = pleach;
    this.database = database;
    flats = database.collection("flats").as(FLAT);
    defects = database.collection("defects", Defect.class);
    flats.documents().setSchema(Document.of("version", 2));
    defects.documents().createIndex(Index.text("title"));
    undo = database.undoManager();
  }

  /** Creates the private database of a firm, which only members can read and write. */
  public static Database createFirm(Pleach pleach, String owner) {
    Database firm = pleach.createPrivateDatabase(owner).setName("firm");
    firm.createCollection("flats");
    firm.createCollection("defects");
    return firm;
  }

  public void addFlat(String id, String address) {
    List<Check> kitchen = List.of(new Check("stove", false, List.of()));
    List<Check> rooms = List.of(new Check("kitchen", false, kitchen));
    flats.insertOne(new Flat(id, address, "Notes:", 0, rooms));
  }

  public Flat flat(String id) {
    return flats.findById(id).orElseThrow();
  }

  /** Returns the addresses in German alphabetical order. */
  public List<String> addresses() {
    Sort byStreet = Sort.ascending("street").in(Locale.GERMAN);
    return flats.find().sort(byStreet).toList().stream().map(Flat::address).toList();
  }

  /**
   * Saves an edited text field. Text that others have typed since the field was displayed is
   * preserved.
   */
  public WriteResult saveNotes(Flat displayed, String notes) {
    return flats.updateOne(byId(displayed.id()), Update.text("notes", displayed.notes(), notes));
  }

  public WriteResult addCheck(String flat, String check, String parent) {
    Document node = Document.of("_id", check, "done", false);
    return flats.updateOne(byId(flat), Update.addNode("checks", node, TreePlace.into(parent)));
  }

  public WriteResult tick(String flat, String check) {
    return flats.updateOne(byId(flat), Update.set("checks." + check + ".done", true));
  }

  /**
   * Records a defect and increments the defect count of its flat. Both changes appear atomically on
   * every device.
   */
  public WriteResult report(String flat, String title, String cost, InputStream jpeg)
      throws IOException {
    Attachment photo = pleach.attachments().put(jpeg, "image/jpeg");
    String id = defects.documents().nextId();
    LocalDate due = LocalDate.now().plusDays(14);
    Defect defect = new Defect(id, flat, title, new BigDecimal(cost), due, photo);
    return database.runInTransaction(
        tx -> {
          tx.collection("defects", Defect.class).insertOne(defect);
          if (tx.collection("flats").updateOne(byId(flat), Update.inc("defects", 1)).matchedCount()
              == 0) {
            throw new IllegalArgumentException("there is no flat " + flat);
          }
        });
  }

  public boolean undo() {
    return undo.undo();
  }

  /** Keeps a screen updated with the ten most expensive defects. */
  public Watch watchMostExpensive(Consumer<List<Defect>> screen) {
    return defects.find().sort(Sort.descending("cost")).limit(10).watch(screen);
  }

  /** Returns the defects that match the text typed so far, oldest first. */
  public List<Defect> search(String typed) {
    return defects.find(Filter.text(typed + "*")).toList();
  }

  /** Returns the total repair costs by address. */
  public Map<String, BigDecimal> costs() {
    return defects
        .documents()
        .aggregate(
            Stage.group("flat", Accumulator.sum("total", "cost")),
            Stage.lookup("flats", "_id", "_id", "flat"),
            Stage.unwind("flat"))
        .toList()
        .stream()
        .collect(
            Collectors.toMap(
                row -> row.text("flat.street").orElseThrow(),
                row -> row.decimal("total").orElseThrow()));
  }

  /** Returns the members who have changed the notes of a flat. */
  public List<String> authorsOfNotes(String flat) {
    return flats.documents().history(flat, "notes").stream()
        .map(change -> change.revision().member())
        .toList();
  }

  private static Filter byId(String id) {
    return Filter.eq("_id", id);
  }
}
