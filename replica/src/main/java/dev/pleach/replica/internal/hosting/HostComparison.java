package dev.pleach.replica.internal.hosting;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.attachment.AttachmentInventory;
import dev.pleach.replica.internal.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.hosting.HostingMessage.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Finds the attachments that a host lacks, and the attachments that the host no longer needs. Must
 * be used only on the engine thread.
 */
public final class HostComparison {
  private final AttachmentInventory inventory;
  private final Function<HostingMessage, CompletableFuture<HostingMessage>> host;
  private final boolean mayRelease;

  /** All referenced ids, in the form in which a host with all attachments lists them. */
  private final NavigableMap<String, Boolean> referenced = new TreeMap<>();

  /** The current references to attachments of which this device has chunks. */
  private final NavigableMap<String, Reference> available = new TreeMap<>();

  private final NavigableMap<String, Reference> missing = new TreeMap<>();
  private final List<Digest> unreferenced = new ArrayList<>();

  public HostComparison(
      AttachmentInventory inventory,
      Function<HostingMessage, CompletableFuture<HostingMessage>> host,
      boolean mayRelease) {
    this.inventory = inventory;
    this.host = host;
    this.mayRelease = mayRelease;
  }

  /**
   * Adds a reference of the database. An unsent attachment always counts as missing, because the
   * host cannot verify what another writer has stored under its id.
   */
  public void add(Reference reference, boolean maySend) {
    String id = reference.id().hex();
    referenced.put(id, true);
    if (maySend && reference.isCurrent() && inventory.storedBytes(reference.id()) > 0) {
      (inventory.isUnsent(reference.id()) ? missing : available).put(id, reference);
    }
  }

  public boolean hasLocalContent() {
    return !available.isEmpty() || !missing.isEmpty();
  }

  public List<Reference> missing() {
    return List.copyOf(missing.values());
  }

  /** Returns at most as many ids as one request can release. */
  public List<Digest> unreferenced() {
    return List.copyOf(unreferenced);
  }

  /** Completes with {@code DONE}, or with the response that has ended the comparison. */
  public CompletableFuture<MessageType> run() {
    return compare("");
  }

  private boolean wantsUnreferenced() {
    return mayRelease && unreferenced.size() < HostingMessage.ITEMS_MAX;
  }

  private CompletableFuture<MessageType> compare(String prefix) {
    if (!wantsUnreferenced() && IdRanges.withPrefix(available, prefix).isEmpty()) {
      return CompletableFuture.completedFuture(MessageType.DONE);
    }
    return host.apply(HostingMessage.list(prefix))
        .thenCompose(
            response -> {
              if (response.type() == MessageType.RANGES
                  && response.hashes().size() == IdRanges.FAN_OUT
                  && prefix.length() < IdRanges.PREFIX_MAX) {
                return compareSubranges(prefix, response.hashes());
              }
              if (response.type() == MessageType.IDS) {
                compareIds(prefix, response);
                return CompletableFuture.completedFuture(MessageType.DONE);
              }
              return CompletableFuture.completedFuture(
                  response.type() == MessageType.RETRY ? MessageType.RETRY : MessageType.FAILED);
            });
  }

  private CompletableFuture<MessageType> compareSubranges(String prefix, List<Digest> hashes) {
    CompletableFuture<MessageType> all = CompletableFuture.completedFuture(MessageType.DONE);
    for (int i = 0; i < IdRanges.FAN_OUT; i++) {
      String subrange = IdRanges.subrange(prefix, i);
      if (!IdRanges.hash(IdRanges.withPrefix(referenced, subrange)).equals(hashes.get(i))) {
        all =
            all.thenCompose(
                previous ->
                    previous == MessageType.DONE
                        ? compare(subrange)
                        : CompletableFuture.completedFuture(previous));
      }
    }
    return all;
  }

  private void compareIds(String prefix, HostingMessage response) {
    List<Digest> complete =
        response.hashes().stream().limit(Math.max(0, response.amount())).toList();
    IdRanges.withPrefix(available, prefix)
        .forEach(
            (id, reference) -> {
              if (!complete.contains(reference.id())) {
                missing.put(id, reference);
              }
            });
    for (Digest id : response.hashes()) {
      if (wantsUnreferenced() && !referenced.containsKey(id.hex()) && !inventory.isReferenced(id)) {
        unreferenced.add(id);
      }
    }
  }
}
