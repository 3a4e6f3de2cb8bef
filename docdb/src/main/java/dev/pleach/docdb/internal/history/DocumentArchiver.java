package dev.pleach.docdb.internal.history;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.history.internal.DocumentUpdates;
import dev.pleach.dag.internal.NewerVersionException;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.ImportReport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Exports and imports single documents of a collection as archives. An archive also contains the
 * data that another device needs to validate and read the document: the member log of a private
 * database, and the erasure list if the document no longer has its original name. Thread-safe, but
 * must not be called on the engine thread.
 */
public final class DocumentArchiver {

  private final CollectionScope scope;
  private final Replica replica;
  private final EngineInvoker executor;

  public DocumentArchiver(CollectionScope scope, Replica replica, EngineInvoker executor) {
    this.scope = scope;
    this.replica = replica;
    this.executor = executor;
    executor.requireNotOnEngineThread();
    scope.requireOpen();
  }

  private Optional<DocumentName> memberLog() {
    return scope
        .membership()
        .closedDatabase()
        .map(id -> ScopeMembership.memberLog(id).memberLogName());
  }

  private DocumentName erasureList() {
    return ScopeMembership.erasureListName(scope.erasureList());
  }

  public byte[] exportDocument(Value id) {
    DocumentName name = scope.idMapper().currentName(id);
    if (executor.await(() -> replica.heads(name.documentId())).isEmpty()) {
      throw new IllegalArgumentException(
          "'"
              + scope.name()
              + "' has no document "
              + Document.of(Document.ID, id).toJson()
              + " to export");
    }
    List<DocumentName> names = new ArrayList<>(List.of(name));
    memberLog().ifPresent(names::add);
    if (!name.equals(scope.idMapper().originalName(id))) {
      names.add(erasureList());
    }
    return new Archives(replica).save(names);
  }

  public boolean importDocument(byte[] archive) {
    try {
      return importCopy(archive.clone());
    } catch (NewerVersionException e) {
      throw ApiBridge.newInvalidArchiveException(String.valueOf(e.getMessage()));
    }
  }

  private boolean importCopy(byte[] bytes) {
    if (DocumentUpdates.isEncoded(bytes)) {
      DocumentUpdates updates = requireValid(DocumentUpdates.decode(bytes));
      if (!updates.proofs().isEmpty()) {
        throw ApiBridge.newInvalidArchiveException(
            "a database cannot verify a document from LocalDocument.forkAt: apply the fork's updates to the original document, and import that document");
      }
      return importUpdates(updates.name(), updates.blocks());
    }
    List<DocumentName> names = new ArrayList<>(requireValid(Archives.documents(bytes)));
    memberLog().ifPresent(names::remove);
    names.remove(erasureList());
    if (names.isEmpty() || !names.stream().allMatch(name -> name.scope().equals(scope.id()))) {
      throw ApiBridge.newInvalidArchiveException(
          "the bytes are not a document of '"
              + scope.name()
              + "' in this database: import them into the collection that exported them, on a"
              + " device that has joined its database (a collection with the same name in"
              + " another database is a different collection); for a backup, use Pleach.restore");
    }
    try {
      ImportReport report =
          requireValid(new Archives(replica).take(new ByteArrayInputStream(bytes), (_, _) -> {}));
      executor.await(replica.erasures()::obeyed);
      return report.added() > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean importUpdates(DocumentName name, List<SignedBlock> blocks) {
    if (!name.scope().equals(scope.id())) {
      throw ApiBridge.newInvalidArchiveException(
          "the bytes are not a document of '"
              + scope.name()
              + "' in this database: pass the id of this database and the name of this collection to LocalDocument.create");
    }
    try {
      Decoded<Long> added = new Archives(replica).importBlocks(name, blocks);
      return added
              .value()
              .orElseThrow(
                  () ->
                      ApiBridge.newInvalidArchiveException(
                          "the updates cannot be imported ("
                              + added.refusal().orElseThrow()
                              + "); if earlier updates are missing, import the result of LocalDocument.save"))
          > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> T requireValid(Decoded<T> decoded) {
    if (decoded.refusal().isPresent()) {
      throw ApiBridge.newInvalidArchiveException(
          "the bytes are corrupt, or are not an exported document ("
              + decoded.refusal().get()
              + "): export the document again, and transfer the bytes unchanged, as Base64"
              + " where a string is required; for a LocalDocument,"
              + " pass the result of LocalDocument.save(), not of saveCheckpoint()");
    }
    return decoded.orThrow();
  }
}
