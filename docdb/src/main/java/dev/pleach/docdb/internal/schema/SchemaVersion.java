package dev.pleach.docdb.internal.schema;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;

/**
 * Tracks the highest version of a collection's schema that any application has set.
 *
 * <p>The version is stored in a document in the collection's scope, so every peer that receives the
 * collection also receives the version. The name of that document is not derived from any {@code
 * _id}, so no release of Pleach returns the document.
 *
 * <p>Thread-safe.
 */
public final class SchemaVersion {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(SchemaVersion.class);

  static final String KEYWORD = "version";

  /**
   * The keyword under which the version is stored. The keyword is an annotation, so that earlier
   * releases can still open the collection.
   */
  private static final String STORED_KEYWORD = "x-pleach-version";

  private static final Path FIELD = Path.of("$version");

  private final CollectionScope scope;
  private final CollectionSchema schema;
  private final Replica replica;
  private final Executor events;
  private final DocumentName name;
  private final DocumentId document;

  SchemaVersion(CollectionScope scope, CollectionSchema schema, Replica replica, Executor events) {
    this.scope = scope;
    this.schema = schema;
    this.replica = replica;
    this.events = events;
    this.name = scope.idMapper().schemaVersionName();
    this.document = scope.idMapper().resolve(name).documentId();
  }

  /**
   * Returns the version of a schema, or 0 if the schema has no version.
   *
   * @throws InvalidQueryException if the version is not a positive 32-bit integer
   */
  static int of(Document schema) {
    Value value = schema.fields().get(KEYWORD);
    if (value != null && number(value) == 0) {
      throw new InvalidQueryException(
          "the version of a schema must be an integer from 1 to "
              + Integer.MAX_VALUE
              + ", got "
              + JsonText.abbreviated(value));
    }
    return value == null ? 0 : number(value);
  }

  static Document toStored(Document schema) {
    return renamed(schema, KEYWORD, STORED_KEYWORD);
  }

  static Document ofStored(Document schema) {
    return renamed(schema, STORED_KEYWORD, KEYWORD);
  }

  private static Document renamed(Document schema, String from, String to) {
    Value version = schema.fields().get(from);
    return version == null ? schema : schema.without(from).with(to, version);
  }

  private static int number(Value value) {
    boolean isVersion =
        value instanceof Value.Int integer
            && integer.isInt64()
            && integer.int64() > 0
            && integer.int64() <= Integer.MAX_VALUE;
    return isVersion ? (int) ((Value.Int) value).int64() : 0;
  }

  /**
   * Returns the version that a snapshot contains. Among concurrently written versions the highest
   * applies, regardless of which one is visible.
   */
  private static int versionIn(DocumentSnapshot state) {
    int greatest = 0;
    for (Value value : state.conflicts(FIELD)) {
      greatest = Math.max(greatest, number(value));
    }
    return greatest;
  }

  private static int versionIn(Optional<DocumentSnapshot> state) {
    return state.map(SchemaVersion::versionIn).orElse(0);
  }

  /**
   * Publishes a version to the peers. Does nothing if the shared version is already at least as
   * high, or if this device is not allowed to write.
   */
  CompletionStage<Void> announce(int version) {
    return replica
        .read(document)
        .thenCompose(
            state ->
                versionIn(state) >= version
                    ? CompletableFuture.completedFuture(null)
                    : write(version));
  }

  private CompletionStage<Void> write(int version) {
    return replica
        .edit(
            name,
            (editor, current) -> {
              if (versionIn(current) < version) {
                editor.set(FIELD, Value.of((long) version));
              }
            })
        .handle(
            (_, failure) -> {
              if (failure == null || Tasks.unwrapped(failure) instanceof NotAllowedException) {
                return null;
              }
              throw Tasks.unwrapped(failure);
            });
  }

  public int newest() {
    int localVersion = of(schema.source());
    return Math.max(localVersion, versionIn(scope.snapshot(document)));
  }

  /**
   * Notifies a listener of versions that are higher than the version of this node's schema. The
   * method subscribes before it reads the current version, so no version is missed. A version that
   * is received twice is reported once.
   */
  public CompletionStage<Watch> watch(IntConsumer listener) {
    scope.requireOpen();
    VersionNotifier notifier = new VersionNotifier(listener);
    return replica
        .subscribe(
            scope.id(),
            change -> {
              if (change.document().equals(document)) {
                notifier.onVersion(versionIn(change.after()));
              }
            })
        .thenCombine(
            replica.read(document),
            (subscription, state) -> {
              notifier.onVersion(versionIn(state));
              return () -> {
                notifier.isClosed = true;
                subscription.close();
              };
            });
  }

  private final class VersionNotifier {
    private final IntConsumer listener;
    private final Lock lock = new ReentrantLock();
    private int lastNotified;
    private volatile boolean isClosed;

    VersionNotifier(IntConsumer listener) {
      this.listener = listener;
    }

    void onVersion(int version) {
      lock.lock();
      try {
        if (version > Math.max(lastNotified, schema.version())) {
          lastNotified = version;
          events.execute(() -> notifyListener(version));
        }
      } finally {
        lock.unlock();
      }
    }

    private void notifyListener(int version) {
      try {
        if (!isClosed) {
          listener.accept(version);
        }
      } catch (RuntimeException e) {
        WARNINGS.error("a listener for newer schemas failed", e);
      }
    }
  }
}
