package dev.pleach.verification.compatibility;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes what a device shows, with one line for each fact. {@code ScenarioWriter} writes the
 * same lines for the earlier build.
 */
final class VisibleState {
  /** Starts the names of the members whose devices each build creates, and that have no lines. */
  static final String NEW_MEMBER = "new member";

  private VisibleState() {}

  /** Describes the members, collections, documents, text marks and conflicts of a device. */
  static List<String> describe(Pleach pleach) {
    List<String> lines = new ArrayList<>();
    for (Database database : pleach.databases()) {
      lines.add("database " + database.address());
      if (database.isPrivate()) {
        database.members().list().stream()
            .filter(member -> !member.name().startsWith(NEW_MEMBER))
            .forEach(member -> describe(member, lines));
      }
      database.collectionNames().forEach(name -> lines.add("collection " + name));
      database.localCollections().forEach(name -> describe(database.collection(name), lines));
    }
    return lines;
  }

  /** Also describes the bytes of each attachment that the device stores and a document shows. */
  static List<String> describeWithAttachments(Pleach pleach) {
    List<String> lines = describe(pleach);
    List<Attachment> photos =
        pleach.databases().stream()
            .flatMap(database -> database.localCollections().stream().map(database::collection))
            .flatMap(collection -> collection.find().toList().stream())
            .flatMap(document -> document.attachment("photo").stream())
            .filter(pleach.attachments()::isLocal)
            .toList();
    for (Attachment photo : photos) {
      try (InputStream in = pleach.attachments().open(photo)) {
        lines.add("attachment " + Digest.sha256(in.readAllBytes()).hex());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return lines;
  }

  private static void describe(Member member, List<String> lines) {
    String role = member.role().map(Role::name).orElse("removed");
    lines.add("member " + member.id() + " " + member.name() + " " + role + member.collections());
    for (Member.Device device : member.devices()) {
      lines.add("device " + device.peer() + " of " + member.id() + (device.isOut() ? " out" : ""));
    }
  }

  private static void describe(Collection collection, List<String> lines) {
    for (Document document : collection.find().toList()) {
      lines.add("document " + collection.name() + " " + document.toJson());
      Value id = document.id().orElseThrow();
      if (document.text("text").isPresent()) {
        List<String> spans = collection.spans(id, "text").stream().map(Document::toJson).toList();
        lines.add("spans " + collection.name() + " " + Document.of("_id", id).toJson() + spans);
      }
    }
    for (Conflict conflict : collection.conflicts(Filter.all()).toList()) {
      Document values = Document.of("_id", conflict.id(), "values", conflict.values());
      lines.add("conflict " + collection.name() + " " + conflict.path() + " " + values.toJson());
    }
  }
}
