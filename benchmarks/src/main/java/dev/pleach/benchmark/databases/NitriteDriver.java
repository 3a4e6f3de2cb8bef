package dev.pleach.benchmark.databases;

import static org.dizitart.no2.filters.FluentFilter.where;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.dizitart.no2.Nitrite;
import org.dizitart.no2.collection.Document;
import org.dizitart.no2.collection.FindOptions;
import org.dizitart.no2.collection.NitriteCollection;
import org.dizitart.no2.index.IndexOptions;
import org.dizitart.no2.index.IndexType;
import org.dizitart.no2.mvstore.MVStoreModule;

/**
 * Operates Nitrite on MVStore. Nitrite does not force a commit to the disk, so this driver forces
 * the file after each commit.
 */
final class NitriteDriver implements Driver {
  /** The field of the ids. Nitrite reserves {@code _id} for its own numbers. */
  private static final String ID = "id";

  private final Nitrite database;
  private final NitriteCollection people;
  private final FileChannel file;
  private Document[] documents = {};

  NitriteDriver(Path folder) throws IOException {
    Path path = folder.resolve("people.db").toAbsolutePath();
    database =
        Nitrite.builder()
            .loadModule(
                MVStoreModule.withConfig().filePath(path.toString()).autoCommit(false).build())
            .openOrCreate();
    file = FileChannel.open(path, StandardOpenOption.WRITE);
    people = database.getCollection("people");
    if (!people.hasIndex(ID)) {
      people.createIndex(ID);
    }
  }

  @Override
  public void prepare(List<Person> input) {
    documents = input.stream().map(NitriteDriver::toDocument).toArray(Document[]::new);
  }

  @Override
  public void insert(int from, int to) throws IOException {
    people.insert(Arrays.copyOfRange(documents, from, to));
    commit();
  }

  @Override
  public int read(String id) {
    return age(find(id));
  }

  @Override
  public void update(String id) throws IOException {
    Document document = find(id);
    people.update(document.put("age", age(document) + 1));
    commit();
  }

  @Override
  public void createIndex() throws IOException {
    people.createIndex(IndexOptions.indexOptions(IndexType.NON_UNIQUE), "age");
    commit();
  }

  @Override
  public int page(int age, int limit) {
    int sum = 0;
    for (Document document : people.find(where("age").eq(age), FindOptions.limitBy(limit))) {
      sum += age(document);
    }
    return sum;
  }

  @Override
  public void export(Consumer<String> lines) {
    people.find().forEach(document -> lines.accept(toPerson(document).toJson()));
  }

  @Override
  public void close() throws IOException {
    database.close();
    file.close();
  }

  private void commit() throws IOException {
    database.commit();
    file.force(true);
  }

  private Document find(String id) {
    return people.find(where(ID).eq(id)).iterator().next();
  }

  private static int age(Document document) {
    return document.get("age", Integer.class);
  }

  private static Document toDocument(Person person) {
    return Document.createDocument(ID, person.id())
        .put("name", person.name())
        .put("email", person.email())
        .put("age", person.age())
        .put("city", person.city())
        .put("active", person.active())
        .put("tags", new ArrayList<>(person.tags()))
        .put("note", person.note());
  }

  private static Person toPerson(Document document) {
    List<?> tags = document.get("tags", List.class);
    return new Person(
        document.get(ID, String.class),
        document.get("name", String.class),
        document.get("email", String.class),
        age(document),
        document.get("city", String.class),
        document.get("active", Boolean.class),
        tags.stream().map(String.class::cast).toList(),
        document.get("note", String.class));
  }
}
