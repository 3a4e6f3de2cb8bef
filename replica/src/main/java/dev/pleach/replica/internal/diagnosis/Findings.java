package dev.pleach.replica.internal.diagnosis;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.WriteFinding;
import dev.pleach.replica.internal.WriteFinding.Cause;
import dev.pleach.replica.internal.WriteFinding.Item;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the affected documents by scope and cause, and keeps the first ones. Not thread-safe. */
final class Findings {
  private record Key(ScopeId scope, Cause cause, Optional<SyncReason> obstacle) {}

  private static final class Group {
    final List<Item> listed = new ArrayList<>();
    long count;
  }

  private final int listedMax;
  private final Map<Key, Group> groups = new LinkedHashMap<>();

  Findings(int listedMax) {
    this.listedMax = listedMax;
  }

  void add(ScopeId scope, Cause cause, DocumentId document, Optional<Cid> block) {
    add(scope, cause, Optional.empty(), Optional.of(new Item(document, block, Optional.empty())));
  }

  /** Adds a document, or without an item a finding about the whole scope. */
  void add(ScopeId scope, Cause cause, Optional<SyncReason> obstacle, Optional<Item> item) {
    Group group = groups.computeIfAbsent(new Key(scope, cause, obstacle), _ -> new Group());
    group.count++;
    item.filter(_ -> group.listed.size() < listedMax).ifPresent(group.listed::add);
  }

  List<WriteFinding> toList() {
    List<WriteFinding> all = new ArrayList<>();
    groups.forEach(
        (key, group) ->
            all.add(
                new WriteFinding(
                    key.scope(), key.cause(), key.obstacle(), group.count, group.listed)));
    return all;
  }
}
