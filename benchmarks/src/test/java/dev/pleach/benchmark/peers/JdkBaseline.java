package dev.pleach.benchmark.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Applies the edits of a history with JDK classes only, as a speed baseline that no change to
 * Pleach can affect. Like a merge, the baseline reads small arrays, looks up ids, maintains a log
 * of runs and moves characters, so a busy machine slows both equally.
 */
final class JdkBaseline {
  private final List<byte[]> encoded = new ArrayList<>();
  private final List<UUID> ids = new ArrayList<>();

  JdkBaseline(History history) {
    for (Transaction transaction : history.transactions()) {
      Patch patch = transaction.patches().get(0);
      String text = patch.position() + " " + patch.deleted() + " " + patch.inserted();
      encoded.add(text.getBytes(UTF_8));
      ids.add(UUID.nameUUIDFromBytes((ids.size() + text).getBytes(UTF_8)));
    }
  }

  /** A run of adjacent edits of one kind. */
  private record Run(int from, int length, boolean isInsertion) {
    boolean isContinuedBy(int position, boolean inserts) {
      return isInsertion == inserts && from + length == position;
    }
  }

  /** Applies all edits and returns the size of the result. */
  int run() {
    Map<UUID, Integer> numbers = new HashMap<>();
    List<Run> log = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    Run last = new Run(0, 0, true);
    for (int i = 0; i < encoded.size(); i++) {
      String[] parts = new String(encoded.get(i), UTF_8).split(" ", 3);
      int position = Math.min(text.length(), Integer.parseInt(parts[0]));
      int end = Math.min(text.length(), position + Integer.parseInt(parts[1]));
      if (i > 0 && numbers.get(ids.get(i - 1)) != i - 1) {
        throw new IllegalStateException("an id is missing");
      }
      numbers.put(ids.get(i), i);
      text.replace(position, end, parts[2]);
      boolean inserts = position == end;
      if (last.isContinuedBy(position, inserts)) {
        last = new Run(last.from(), last.length() + 1, inserts);
      } else {
        log.add(last);
        last = new Run(position, 1, inserts);
      }
    }
    return text.length() + log.size();
  }
}
