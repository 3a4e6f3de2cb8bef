package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import dev.pleach.port.NameSystem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lists the objects that a log had at an earlier record. A sync tool may upload a record without
 * the merged objects and the pages that the record needs. If the writer is then lost, only a
 * manifest leads a reader to the older objects that the cloud still has. {@link ManifestWriter}
 * decides which manifests exist.
 *
 * @param name the name of the manifest in the storage, which begins with the name of the log
 * @param number the number of the record
 * @param seconds when the record was written, in seconds since 1970
 * @param olderPage the page that the record referenced
 * @param referenced the objects of the record's entries, oldest first
 * @param replaced the objects that the log had already replaced
 */
record LogManifest(
    String name,
    long number,
    long seconds,
    Optional<Digest> olderPage,
    List<Digest> referenced,
    List<Digest> replaced) {
  private static final int NUMBER = ProtoWriter.numberTag(1);
  private static final int SECONDS = ProtoWriter.numberTag(2);
  private static final int OLDER_PAGE = ProtoWriter.bytesTag(3);
  private static final int REFERENCED = ProtoWriter.bytesTag(4);
  private static final int REPLACED = ProtoWriter.bytesTag(5);

  LogManifest {
    referenced = List.copyOf(referenced);
    replaced = List.copyOf(replaced);
  }

  /** Returns the name that all manifests of a log begin with. */
  static String prefixOf(ScopeFolder folder, String log) {
    return folderOf(folder) + "/" + log;
  }

  private static String folderOf(ScopeFolder folder) {
    return folder.name() + "-manifests";
  }

  /** Returns the readable manifests of a log, oldest first. */
  static List<LogManifest> readAll(ScopeFolder folder, String log) {
    return folder.storage().names().list(folderOf(folder)).keySet().stream()
        .filter(name -> name.startsWith(prefixOf(folder, log)))
        .flatMap(name -> read(folder, name).stream())
        .sorted(Comparator.comparingLong(LogManifest::number))
        .toList();
  }

  private static Optional<LogManifest> read(ScopeFolder folder, String name) {
    try {
      return folder
          .storage()
          .names()
          .read(name)
          .map(stored -> decode(name, folder.cipher().decrypt(stored.bytes())));
    } catch (MalformedException _) {
      return Optional.empty();
    }
  }

  private static LogManifest decode(String name, byte[] bytes) {
    long number = 0;
    long seconds = 0;
    Optional<Digest> olderPage = Optional.empty();
    List<Digest> referenced = new ArrayList<>();
    List<Digest> replaced = new ArrayList<>();
    ProtoReader in = new ProtoReader(bytes);
    while (in.next()) {
      if (in.tag() == NUMBER) {
        number = in.number();
      } else if (in.tag() == SECONDS) {
        seconds = in.number();
      } else if (in.tag() == OLDER_PAGE) {
        olderPage = Optional.of(LogEntry.digest(in.bytes()));
      } else if (in.tag() == REFERENCED) {
        referenced.add(LogEntry.digest(in.bytes()));
      } else if (in.tag() == REPLACED) {
        replaced.add(LogEntry.digest(in.bytes()));
      }
    }
    return new LogManifest(name, number, seconds, olderPage, referenced, replaced);
  }

  /** Stores this manifest in place of the manifest with the same name. */
  void write(ScopeFolder folder) {
    ProtoWriter out = new ProtoWriter().number(NUMBER, number).number(SECONDS, seconds);
    olderPage.ifPresent(page -> out.bytes(OLDER_PAGE, page.bytes()));
    referenced.forEach(object -> out.bytes(REFERENCED, object.bytes()));
    replaced.forEach(object -> out.bytes(REPLACED, object.bytes()));
    NameSystem names = folder.storage().names();
    Optional<String> last = names.read(name).map(NameSystem.Named::version);
    var _ = names.write(name, folder.cipher().encrypt(out.toBytes()), last);
  }
}
