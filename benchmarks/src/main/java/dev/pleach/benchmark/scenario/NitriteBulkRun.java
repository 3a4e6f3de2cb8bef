package dev.pleach.benchmark.scenario;

import static dev.pleach.benchmark.scenario.BulkResult.requireCount;
import static org.dizitart.no2.filters.FluentFilter.where;

import com.google.common.collect.Lists;
import dev.pleach.benchmark.scenario.BulkResult.Phase;
import dev.pleach.dag.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.dizitart.no2.Nitrite;
import org.dizitart.no2.collection.Document;
import org.dizitart.no2.collection.NitriteCollection;
import org.dizitart.no2.filters.Filter;
import org.dizitart.no2.index.IndexOptions;
import org.dizitart.no2.index.IndexType;
import org.dizitart.no2.mvstore.MVStoreModule;

/**
 * Runs the local bulk operations of {@link BulkFigures} in Nitrite on MVStore. Nitrite neither
 * signs a write nor forces a commit to the disk.
 */
record NitriteBulkRun(boolean hasIndexes) {
  /** Nitrite reserves {@code _id} for numbers that it generates. */
  private static final String ID = "id";

  BulkResult run(Path folder, List<dev.pleach.docdb.Document> input) {
    BulkResult result = new BulkResult();
    List<Document> documents = input.stream().map(NitriteBulkRun::convert).toList();
    int count = documents.size();
    MVStoreModule store =
        MVStoreModule.withConfig()
            .filePath(folder.resolve("nitrite.db").toFile())
            .autoCommit(false)
            .build();
    try (Nitrite database = Nitrite.builder().loadModule(store).openOrCreate()) {
      NitriteCollection people = database.getCollection("people");
      people.createIndex(ID);
      if (hasIndexes) {
        people.createIndex(IndexOptions.indexOptions(IndexType.NON_UNIQUE), "city");
        people.createIndex(IndexOptions.indexOptions(IndexType.NON_UNIQUE), "age");
      }
      result.measure(Phase.INSERT, count, () -> insert(database, people, documents));
      result.measure(Phase.FIND_BY_ID, count, () -> findById(people, count));
      result.measure(Phase.SCAN, count, () -> requireCount(count, people.find().toList().size()));
    }
    return result;
  }

  private static void insert(Nitrite database, NitriteCollection people, List<Document> documents) {
    for (List<Document> batch : Lists.partition(documents, BulkResult.BATCH_SIZE)) {
      requireCount(batch.size(), people.insert(batch.toArray(Document[]::new)).getAffectedCount());
      database.commit();
    }
  }

  private static void findById(NitriteCollection people, int count) {
    Random random = new Random(2);
    for (int i = 0; i < count; i++) {
      Filter filter = where(ID).eq(BulkDocuments.id(random.nextInt(count)));
      requireCount(1, people.find(filter).toList().size());
    }
  }

  private static Document convert(dev.pleach.docdb.Document source) {
    Document document = Document.createDocument();
    source
        .fields()
        .forEach((name, value) -> document.put(name.equals("_id") ? ID : name, plain(value)));
    return document;
  }

  private static Object plain(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    if (value instanceof Value.Int number) {
      return number.int64();
    }
    if (value instanceof Value.ListValue list) {
      return new ArrayList<>(list.values().stream().map(NitriteBulkRun::plain).toList());
    }
    return ((Value.Bool) value).value();
  }
}
