package dev.pleach.docdb.internal.write;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InsertManyResult;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.update.DocumentLimits;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Inserts documents that are parsed on demand, and keeps only one commit in memory. As in {@link
 * Collection#insertMany}, an invalid document or a duplicate id prevents all commits. Not
 * thread-safe.
 */
public final class StreamedInsert {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse("the insert", "send fewer documents in each request, use shorter lists");

  /** Documents up to this size in the heap are inserted atomically. */
  private static final long ATOMIC_BYTES_MAX = Runtime.getRuntime().maxMemory() / 10;

  /** An insert that cannot be atomic uses smaller commits, which leave memory for other calls. */
  private static final long BATCH_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

  /** The memory of a commit for each document, apart from the values. */
  private static final int COMMIT_BYTES = 2_048;

  /** The memory of one list element in the merged state of a document. */
  private static final int ELEMENT_BYTES = 640;

  /** The memory for the commit id and a short {@code _id} in the caller's result. */
  private static final int RESULT_BYTES = 100;

  private final Collection collection;
  private final CollectionScope scope;
  private final CollectionSchema schema;
  private final Reservation memory;

  public StreamedInsert(
      Collection collection, CollectionScope scope, CollectionSchema schema, Reservation memory) {
    this.collection = collection;
    this.scope = scope;
    this.schema = schema;
    this.memory = memory;
  }

  /** Estimates the memory that a commit needs for a document. */
  public static long commitBytes(Document document) {
    return COMMIT_BYTES + 2 * heapBytes(document) + mergeBytes(document.toValue());
  }

  private static long mergeBytes(Value value) {
    if (value instanceof Value.ListValue list) {
      return list.values().stream().mapToLong(element -> ELEMENT_BYTES + mergeBytes(element)).sum();
    }
    return value instanceof Value.MapValue map
        ? map.entries().values().stream().mapToLong(StreamedInsert::mergeBytes).sum()
        : 0;
  }

  private static long heapBytes(Document document) {
    return HeapSize.atMost(document.toValue(), Long.MAX_VALUE);
  }

  /** Inserts the documents, which are read up to three times, and passes on each partial result. */
  public void run(Iterable<Document> documents, Consumer<InsertManyResult> results) {
    if (tryInsertAtomically(documents, results)) {
      return;
    }
    // All memory is reserved before the first commit, so that a lack of memory changes nothing.
    memory.add(validate(documents), MEMORY_USE);
    List<Document> batch = new ArrayList<>();
    long bytes = 0;
    for (Document document : documents) {
      long size = commitBytes(document);
      if (!batch.isEmpty() && bytes + size > BATCH_BYTES_MAX) {
        results.accept(collection.insertMany(batch));
        batch.clear();
        bytes = 0;
      }
      batch.add(document);
      bytes += size;
    }
    results.accept(collection.insertMany(batch));
  }

  private boolean tryInsertAtomically(
      Iterable<Document> documents, Consumer<InsertManyResult> results) {
    try (Reservation parsed = memory.child()) {
      List<Document> all = new ArrayList<>();
      for (Document document : documents) {
        long bytes = heapBytes(document);
        if (all.size() == InsertBatches.DOCUMENTS_MAX
            || parsed.bytes() + bytes > ATOMIC_BYTES_MAX) {
          return false;
        }
        parsed.add(bytes, MEMORY_USE);
        all.add(document);
      }
      long largest =
          all.stream().mapToLong(document -> mergeBytes(document.toValue())).max().orElse(0);
      parsed.add(parsed.bytes() + largest + (long) COMMIT_BYTES * all.size(), MEMORY_USE);
      results.accept(collection.insertMany(all));
      return true;
    }
  }

  /** Validates all documents, and returns the memory for one commit and for all results. */
  private long validate(Iterable<Document> documents) {
    Value placeholder = DocumentIds.generate(scope.idPrefix(), _ -> {});
    Set<Value> ids = new HashSet<>();
    long resultBytes = 0;
    long batchBytes = BATCH_BYTES_MAX;
    try (Reservation idMemory = memory.child()) {
      for (Document document : documents) {
        Optional<Value> id = document.id().map(DocumentIds::require);
        Document complete = document.with(Document.ID, id.orElse(placeholder));
        DocumentLimits.requireDocument(complete);
        if (id.isPresent()) {
          if (!ids.add(id.get()) || scope.get(id.get()).isPresent()) {
            throw ApiBridge.newDuplicateIdException(scope.name(), id.get());
          }
          idMemory.add(HeapSize.ENTRY + HeapSize.atMost(id.get(), Long.MAX_VALUE), MEMORY_USE);
        }
        schema.validateInsert(complete);
        batchBytes = Math.max(batchBytes, commitBytes(document));
        resultBytes += RESULT_BYTES + id.map(given -> JsonText.of(given).length()).orElse(0);
      }
    }
    return batchBytes + resultBytes;
  }
}
