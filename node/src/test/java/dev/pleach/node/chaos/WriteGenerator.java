package dev.pleach.node.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Chooses the writes of one client, and records the writes in the log. Not thread-safe. */
final class WriteGenerator {
  private static final int RECENT_ITEMS = 30;

  private final WriteLog log;
  private final String node;
  private final boolean writesSharedAccounts;
  private final Random random;
  private final List<Write.Kind> nextKinds = new ArrayList<>();

  WriteGenerator(WriteLog log, String node, boolean writesSharedAccounts, long seed) {
    this.log = log;
    this.node = node;
    this.writesSharedAccounts = writesSharedAccounts;
    this.random = new Random(seed);
  }

  private static int weight(Write.Kind kind) {
    return switch (kind) {
      case INSERT, INCREMENT, APPEND, TRANSFER -> 4;
      case DELETE -> 2;
      case ATTACH -> 1;
    };
  }

  Write next() {
    if (nextKinds.isEmpty()) {
      for (Write.Kind kind : Write.Kind.values()) {
        nextKinds.addAll(Collections.nCopies(weight(kind), kind));
      }
      Collections.shuffle(nextKinds, random);
    }
    Write.Kind kind = nextKinds.remove(0);
    List<String> targets =
        switch (kind) {
          case INSERT, ATTACH -> List.of();
          case INCREMENT -> List.of(Snapshot.COUNTERS);
          case APPEND -> choose(1, Snapshot.LISTS);
          case TRANSFER -> choose(2, accounts());
          case DELETE -> choose(1, recentItems());
        };
    return kind == Write.Kind.DELETE && targets.isEmpty() ? next() : log.begin(kind, node, targets);
  }

  private List<String> accounts() {
    return writesSharedAccounts && random.nextBoolean()
        ? Snapshot.SHARED_ACCOUNTS
        : Snapshot.accountsOf(node);
  }

  private List<String> recentItems() {
    List<String> ids =
        log.acknowledged().stream()
            .filter(write -> write.kind() == Write.Kind.INSERT)
            .map(Write::id)
            .toList();
    return ids.subList(Math.max(0, ids.size() - RECENT_ITEMS), ids.size());
  }

  private List<String> choose(int countMax, List<String> candidates) {
    List<String> shuffled = new ArrayList<>(candidates);
    Collections.shuffle(shuffled, new Random(random.nextLong()));
    return shuffled.stream().limit(countMax).toList();
  }
}
