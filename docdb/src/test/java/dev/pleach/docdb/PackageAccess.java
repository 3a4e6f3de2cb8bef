package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.attachment.AttachmentReference;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.write.CollectionWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Gives the tests of internal packages the package-private members that {@link ApiBridge} lacks.
 */
public final class PackageAccess {
  private PackageAccess() {}

  public static LocalCollection local(Collection collection) {
    return collection.local();
  }

  public static CollectionWriter.Change changeOf(Update update) {
    return UpdateImpl.of(update)::apply;
  }

  public static PlannedQuery planned(Find find) {
    return find.planned();
  }

  public static List<Value> distinct(Find find, FieldPath path) {
    return find.distinct(path);
  }

  public static Optional<Comparator<String>> strings(Collation collation) {
    return collation.strings();
  }

  public static Attachment newAttachment(AttachmentReference stored, String mediaType) {
    return new Attachment(stored, mediaType);
  }
}
