package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.replica.internal.DocumentSelection;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The documents of a scope that one side of a connection wants, in the form that is sent.
 *
 * @param isAll true if the side wants all documents; both sets are then empty
 * @param idPrefixes the first 8 bytes of the ids of the wanted documents
 */
record Interest(boolean isAll, Set<Value.ByteString> filters, Set<Long> idPrefixes) {
  static final Interest ALL = new Interest(true, Set.of(), Set.of());

  /** Resolves the names of a selection to the documents that currently have these names. */
  static Interest of(DocumentSelection selection, Tombstones tombstones) {
    Set<Long> idPrefixes = new LinkedHashSet<>();
    selection
        .names()
        .forEach(name -> idPrefixes.add(tombstones.current(name).documentId().prefix64()));
    return new Interest(false, new LinkedHashSet<>(selection.filters()), idPrefixes);
  }

  /** Adds as many documents as a peer accepts. */
  Interest with(List<DocumentId> documents) {
    if (isAll || documents.isEmpty()) {
      return this;
    }
    Set<Long> all = new LinkedHashSet<>(idPrefixes);
    documents.stream()
        .limit(DocumentSelection.NAMES_MAX - idPrefixes.size())
        .forEach(one -> all.add(one.prefix64()));
    return new Interest(false, filters, all);
  }

  Interest withoutFilters() {
    return new Interest(isAll, Set.of(), idPrefixes);
  }

  void write(CborWriter out) {
    ByteBuffer ids = ByteBuffer.allocate(Long.BYTES * idPrefixes.size());
    idPrefixes.forEach(ids::putLong);
    out.startList(3).bool(isAll).bytes(ids.array());
    writeFilters(out, filters);
    out.endList();
  }

  static void writeFilters(CborWriter out, Collection<Value.ByteString> filters) {
    out.startList(filters.size());
    filters.forEach(filter -> out.bytes(filter.bytes()));
    out.endList();
  }

  static Interest read(CborReader in) {
    in.startList();
    boolean isAll = in.bool();
    ByteBuffer ids = ByteBuffer.wrap(in.bytes("ids", Long.BYTES * DocumentSelection.NAMES_MAX));
    Set<Long> idPrefixes = new LinkedHashSet<>();
    while (ids.remaining() >= Long.BYTES) {
      idPrefixes.add(ids.getLong());
    }
    Set<Value.ByteString> filters = new LinkedHashSet<>(readFilters(in));
    in.endList();
    return isAll ? ALL : new Interest(false, filters, idPrefixes);
  }

  static List<Value.ByteString> readFilters(CborReader in) {
    List<Value.ByteString> filters = new ArrayList<>();
    int remaining = DocumentSelection.FILTER_BYTES_MAX;
    in.startList();
    while (!in.atEnd() && filters.size() < DocumentSelection.FILTERS_MAX) {
      byte[] filter = in.bytes("filter", remaining);
      remaining -= filter.length;
      filters.add((Value.ByteString) Value.of(filter));
    }
    in.endList();
    return filters;
  }
}
