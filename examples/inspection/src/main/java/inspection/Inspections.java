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

/** What the screens of an app for inspecting flats call. All of it works offline. */
public final class Inspections {
  /** A point of a checklist, with those below it. */
  public record Check(String id, boolean done, List<Check> children) {}

  /** A flat; the first release called its address {@code street}. */
  public record Flat(String id, String address, String notes, int defects, List<Check> checks) {}

  /** Something to mend. Its ids sort in the order in which defects were found. */
  public record Defect(
      String id, String flat, String title, BigDecimal cost, LocalDate due, Attachment photo) {}

  private static final Mapping<Flat> FLAT =
      Mapping.of(Flat.class).withRenamed("street", "address").withTree("checks");

  private final Pleach pleach;
  private final Database database;
  private final TypedCollection<Flat> flats;
  private final TypedCollection<Defect> defects;
  private final UndoManager undo;

  /** Takes a database that has its collections. */
  public Inspections(Pleach pleach, Database database) {
    this.pleach = pleach;
    this.database = database;
    flats = database.collection("flats").as(FLAT);
    defects = database.collection("defects", Defect.class);
    flats.documents().setSchema(Document.of("version", 2));
    defects.documents().createIndex(Index.text("title"));
    undo = database.undoManager();
  }

  /** Creates the database of a firm, in which only members read and write. */
  public static Database found(Pleach pleach, String owner) {
    Database firm = pleach.createClosedDatabase(owner).setName("firm");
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

  /** Returns the addresses as a German reader looks for them. */
  public List<String> addresses() {
    Sort byStreet = Sort.ascending("street").in(Locale.GERMAN);
    return flats.find().sort(byStreet).toList().stream().map(Flat::address).toList();
  }

  /** Saves a text field; what others have typed since it was shown stays. */
  public WriteResult saveNotes(Flat shown, String notes) {
    return flats.updateOne(byId(shown.id()), Update.text("notes", shown.notes(), notes));
  }

  public WriteResult addCheck(String flat, String check, String below) {
    Document node = Document.of("_id", check, "done", false);
    return flats.updateOne(byId(flat), Update.addNode("checks", node, TreePlace.into(below)));
  }

  public WriteResult tick(String flat, String check) {
    return flats.updateOne(byId(flat), Update.set("checks." + check + ".done", true));
  }

  /** Notes a defect and counts it in its flat: both or neither, on every device. */
  public WriteResult report(String flat, String title, String cost, InputStream jpeg)
      throws IOException {
    Attachment photo = pleach.attachments().put(jpeg, "image/jpeg");
    String id = defects.documents().nextId();
    LocalDate due = LocalDate.now().plusDays(14);
    Defect defect = new Defect(id, flat, title, new BigDecimal(cost), due, photo);
    return database.commit(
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

  /** Keeps a screen filled with the ten dearest defects. */
  public Watch showDearest(Consumer<List<Defect>> screen) {
    return defects.find().sort(Sort.descending("cost")).limit(10).watch(screen);
  }

  /** Returns the defects that fit what was typed so far, the oldest first. */
  public List<Defect> search(String typed) {
    return defects.find(Filter.text(typed + "*")).toList();
  }

  /** Returns what mending costs, by address. */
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

  /** Returns who has changed the notes of a flat. */
  public List<String> authorsOfNotes(String flat) {
    return flats.documents().history(flat, "notes").stream()
        .map(change -> change.revision().member())
        .toList();
  }

  private static Filter byId(String id) {
    return Filter.eq("_id", id);
  }
}
