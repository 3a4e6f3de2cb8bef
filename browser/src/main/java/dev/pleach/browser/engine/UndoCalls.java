package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.UndoManager;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Handles the calls of undo managers. A manager is an observation, so it ends with its page. */
final class UndoCalls {
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;
  private final CallLeases leases;
  private final Map<String, UndoManager> managers = new ConcurrentHashMap<>();

  UndoCalls(DatabaseCalls databases, ObservationRegistry observations, CallLeases leases) {
    this.leases = leases;
    this.databases = databases;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "undoManager",
        this::open,
        "undo",
        in -> CallResults.nameOf(leases.runRepeatable(manager(in)::undoStep)),
        "redo",
        in -> CallResults.nameOf(leases.runRepeatable(manager(in)::redoStep)),
        "canUndo",
        in -> Value.of(manager(in).canUndo()),
        "canRedo",
        in -> Value.of(manager(in).canRedo()),
        "skipUndo",
        in -> Value.of(manager(in).skipUndo()),
        "skipRedo",
        in -> Value.of(manager(in).skipRedo()),
        "beginStep",
        in -> run(in, UndoManager::beginStep),
        "endStep",
        in -> run(in, UndoManager::endStep),
        "clearUndo",
        in -> run(in, UndoManager::clear));
  }

  private Value open(Arguments in) {
    String name = ObservationRegistry.name(in);
    UndoManager manager =
        databases.database(in).undoManager(in.strings("collections").toArray(new String[0]));
    observations.begin(
        name,
        () -> {
          managers.remove(name);
          manager.close();
        });
    managers.put(name, manager);
    in.optionalLong("depth").ifPresent(depth -> manager.setDepth(Math.toIntExact(depth)));
    return CallHandler.noResult();
  }

  private UndoManager manager(Arguments in) {
    UndoManager manager = managers.get(in.string("manager"));
    if (manager == null) {
      throw new IllegalStateException(
          "the undo manager is closed, or this device is not a member of the database yet");
    }
    return manager;
  }

  private Value run(Arguments in, Consumer<UndoManager> action) {
    action.accept(manager(in));
    return CallHandler.noResult();
  }
}
