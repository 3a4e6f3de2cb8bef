package dev.pleach.test.year;

import dev.pleach.crdt.DocumentState;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the photos that an undo, a revert or a concurrent edit could restore. */
final class PhotoVersions {
  private static final String FIELD = "photos";

  private PhotoVersions() {}

  /** Returns the photos of all versions of a document, even if the document is deleted. */
  static List<Attachment> of(Collection collection, String id) {
    return collection.history(id, FIELD).stream()
        .flatMap(change -> collection.at(id, List.of(change.revision().commit())).stream())
        .flatMap(PhotoVersions::photosOf)
        .distinct()
        .toList();
  }

  /** A purge replaces a removed photo with a placeholder in the earlier versions. */
  private static Stream<Attachment> photosOf(Document version) {
    List<Value> photos = version.list(FIELD).orElse(List.of());
    return IntStream.range(0, photos.size())
        .filter(index -> !photos.get(index).equals(DocumentState.PURGED_VALUE))
        .mapToObj(index -> version.attachment(FIELD + "." + index).orElseThrow());
  }
}
