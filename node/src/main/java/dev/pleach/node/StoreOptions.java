package dev.pleach.node;

import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.internal.runtime.NodeParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code start} that say what the node keeps, and where. */
final class StoreOptions {
  @Option(
      names = "--store",
      paramLabel = "NAME[,KEY=VALUE...]",
      defaultValue = NodeParts.STORE,
      description =
          "Where documents are kept ("
              + NodeParts.STORE
              + "); 'memory' keeps them only"
              + " while the node runs. Other adapters on the class path are found by the name"
              + " of their StoreProvider.")
  private String store = NodeParts.STORE;

  @Option(
      names = "--via",
      paramLabel = "STORAGE",
      description =
          "Syncs through a storage with others who use it too, even if they are never"
              + " online at the same time: folder:DIR, a folder that a tool such as Dropbox"
              + " or Syncthing syncs between devices, or on a USB stick; s3://BUCKET/PREFIX."
              + " May be given several times.")
  private List<String> storages = new ArrayList<>();

  @Option(
      names = "--attachments",
      paramLabel = "WHICH",
      defaultValue = "ALL",
      description =
          "Which photos and other attachments the node downloads from peers: all (default), or"
              + " asked, only those that somebody opens.")
  private AttachmentsKept attachments = AttachmentsKept.ALL;

  @Option(
      names = "--room",
      paramLabel = "SIZE",
      parameterConsumer = GivenSize.class,
      description =
          "What the store is to take at most, such as 2GB or 500 MiB. Above it attachments go"
              + " that were downloaded, the least recently read first; documents and attachments"
              + " that were stored here always stay.")
  private @Nullable Long roomBytes;

  @Option(
      names = "--collections-max",
      paramLabel = "COUNT",
      description =
          "How many collections of a database may be on this node (4096); further ones are left out.")
  private @Nullable Integer collectionsMax;

  /** Which attachments of others a node keeps. */
  enum AttachmentsKept {
    /** Those of all documents. */
    ALL,
    /** Those that somebody has read here. */
    ASKED
  }

  NodeParts.Choice store() {
    return NodeParts.Choice.parse("--store", store);
  }

  List<String> storages() {
    return storages;
  }

  PleachOptions.Builder choose(PleachOptions.Builder options) {
    Optional.ofNullable(roomBytes).ifPresent(options::roomBytesMax);
    Optional.ofNullable(collectionsMax).ifPresent(options::collectionsMax);
    return options.keepsAttachments(attachments == AttachmentsKept.ALL);
  }
}
