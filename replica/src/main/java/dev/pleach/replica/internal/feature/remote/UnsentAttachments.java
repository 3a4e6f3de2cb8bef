package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The attachments that need a second copy. Must be used only on the engine thread. */
public interface UnsentAttachments {
  /** Returns the ids of the stored attachments that no other device is known to have. */
  Map<ScopeId, List<Digest>> list();

  /**
   * Returns a page of the chunks of an attachment with their lengths, in the order of the hashes.
   */
  Map<Digest, Integer> chunksOf(Digest id, Optional<Digest> after, int max);

  /** Records that a storage has a second copy of some attachments. */
  void onDelivered(List<Digest> ids);

  /** Records which attachments are in a folder on this device, and wait for another device. */
  void onWrittenToLocalFolder(List<Digest> ids);
}
