package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out whether another device has read this device's log of one scope, together with the
 * chunks of the unsent attachments. Also confirms the logs of other devices that ask for that. Must
 * be used only on the storage's worker thread.
 */
final class ReadConfirmations {
  private final ScopeFolder folder;
  private final LocalLog log;
  private final LocalLogPublisher publisher;
  private final RemoteLogReader reader;
  private final ChunkUploader chunks;
  private final UnsentAttachments unsent;

  /** The lists that the log names, the newest first, and the attachments in these lists. */
  private final Deque<Digest> lists = new ArrayDeque<>();

  private final Set<Digest> listed = new LinkedHashSet<>();
  private boolean isListLost;

  /** The lists of other devices whose chunks have arrived, while a later list is still awaited. */
  private final Set<Digest> arrived = new HashSet<>();

  ReadConfirmations(
      ScopeFolder folder,
      LocalLog log,
      LocalLogPublisher publisher,
      RemoteLogReader reader,
      ChunkUploader chunks,
      UnsentAttachments unsent) {
    this.folder = folder;
    this.log = log;
    this.publisher = publisher;
    this.reader = reader;
    this.chunks = chunks;
    this.unsent = unsent;
  }

  // ---- this device's log

  /** Returns true if another device has read all that this device has written to its log. */
  boolean isRead() {
    return log.isEmpty() || log.isFullyReadAt(reader.confirmedNumber());
  }

  /** Records the listed attachments as delivered if another device has confirmed the log. */
  void collect() {
    if (publisher.chunkList().isPresent() && isRead()) {
      load();
      List<Digest> delivered = List.copyOf(listed);
      folder.engineCalls().run(() -> unsent.onDelivered(delivered));
      replaceLists(List.of());
    }
  }

  /** Asks the readers to confirm exactly the given attachments. */
  void request(List<Digest> ids) {
    load();
    // An attachment that is no longer unsent may have been erased, and would never be confirmed.
    if (isListLost || !new HashSet<>(ids).containsAll(listed)) {
      replaceLists(ids);
    } else if (ids.size() > listed.size()) {
      append(ids.stream().filter(id -> !listed.contains(id)).toList());
    }
  }

  private void load() {
    if (publisher.chunkList().equals(Optional.ofNullable(lists.peekFirst()))) {
      return;
    }
    lists.clear();
    listed.clear();
    isListLost = false;
    for (Optional<Digest> name = publisher.chunkList(); name.isPresent(); ) {
      lists.addLast(name.get());
      Optional<ChunkList> list = ChunkList.read(folder, name.get());
      list.ifPresent(one -> listed.addAll(one.attachments()));
      isListLost = list.isEmpty();
      name = list.flatMap(ChunkList::previous);
    }
  }

  private void replaceLists(List<Digest> ids) {
    List<Digest> former = List.copyOf(lists);
    lists.clear();
    listed.clear();
    isListLost = false;
    append(ids);
    former.forEach(folder.storage().contents()::drop);
  }

  private void append(List<Digest> ids) {
    List<Digest> complete = new ArrayList<>();
    Map<Digest, Integer> page = new LinkedHashMap<>();
    for (Digest id : ids) {
      chunks.forEachChunk(
          id,
          (hash, length) -> {
            if (page.size() >= ChunkList.CHUNKS_MAX) {
              write(complete, page);
            }
            chunks.uploadIfMissing(hash, length);
            page.put(hash, length);
          });
      complete.add(id);
    }
    if (!complete.isEmpty()) {
      write(complete, page);
    }
    publisher.setChunkList(Optional.ofNullable(lists.peekFirst()), reader.logs());
  }

  private void write(List<Digest> complete, Map<Digest, Integer> page) {
    ChunkList list = new ChunkList(Optional.ofNullable(lists.peekFirst()), complete, page);
    lists.addFirst(folder.storage().contents().put(folder.cipher().encrypt(list.toBytes())));
    listed.addAll(complete);
    complete.clear();
    page.clear();
  }

  // ---- the logs of other devices

  /** Lets this device's next record report those logs whose chunks have arrived. */
  void checkOtherLogs() {
    boolean isWaiting = false;
    for (Map.Entry<String, ReadProgress> other : List.copyOf(reader.logs().entrySet())) {
      Optional<Digest> list = other.getValue().request().chunkList();
      if (list.isPresent() && hasArrived(list)) {
        reader.onChunksArrived(other.getKey());
      } else {
        isWaiting |= list.isPresent();
      }
    }
    if (!isWaiting) {
      arrived.clear();
    }
  }

  private boolean hasArrived(Optional<Digest> newest) {
    ContentStore contents = folder.storage().contents();
    for (Optional<Digest> name = newest; name.isPresent(); ) {
      ChunkList list = ChunkList.read(folder, name.get()).orElse(null);
      if (list == null
          || !(arrived.contains(name.get())
              || list.chunks().entrySet().stream()
                  .allMatch(chunk -> contents.has(chunk.getKey(), chunk.getValue())))) {
        return false;
      }
      arrived.add(name.get());
      name = list.previous();
    }
    return true;
  }
}
