package dev.pleach.test.year;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.TypedCollection;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads and writes a collection with the class of the installed version. The test describes all
 * documents with the class of the latest version, so that one workload serves all versions.
 *
 * @param <L> the class of the latest version
 * @param <T> the class of the installed version
 */
final class FarmForm<L, T> {
  private final TypedCollection<L> latest;
  private final TypedCollection<T> installed;
  private final Function<L, T> toInstalled;

  /**
   * Creates a form.
   *
   * @param toInstalled returns what the installed version must show of a document
   */
  FarmForm(Collection stored, Mapping<L> latest, Mapping<T> installed, Function<L, T> toInstalled) {
    this.latest = stored.as(latest);
    this.installed = stored.as(installed);
    this.toInstalled = toInstalled;
  }

  /** Returns a document with all fields, or empty if the installed version omits the document. */
  Optional<L> find(String id) {
    return shown(id).flatMap(any -> latest.findById(id));
  }

  /** Returns what the installed version shows, if that differs from the complete document. */
  Optional<T> findMismatch(String id, L complete) {
    return shown(id).filter(shown -> !shown.equals(toInstalled.apply(complete)));
  }

  private Optional<T> shown(String id) {
    return installed.find(Filter.eq("_id", id)).skipUnreadable().first();
  }

  /** Counts the matching documents that the installed version can read. */
  int count(Filter filter) {
    return installed.find(filter).skipUnreadable().toList().size();
  }

  long countViolations() {
    return installed.schemaViolations().count();
  }

  void insert(L document) {
    installed.insertOne(toInstalled.apply(document));
  }

  void update(L seen, L changed) {
    installed.updateOne(toInstalled.apply(seen), toInstalled.apply(changed));
  }
}
