package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Imports documents into a collection in this process. */
record CollectionTarget(Pleach pleach, Collection collection) implements ImportTarget {
  @Override
  public ImportResult take(List<Document> documents, Existing existing) {
    return take(documents, existing, _ -> {});
  }

  @Override
  public ImportResult take(
      List<Document> documents, Existing existing, Consumer<ImportResult> onStopped) {
    BatchImporter importer = new BatchImporter(collection, existing);
    try {
      importer.importAll(documents);
    } catch (RuntimeException | Error e) {
      onStopped.accept(importer.result());
      throw e;
    }
    return importer.result();
  }

  @Override
  public Optional<Document> findById(Value id) {
    return collection.findById(id);
  }

  @Override
  public Attachment attach(byte[] bytes, String mediaType) throws IOException {
    return pleach.attachments().put(new ByteArrayInputStream(bytes), mediaType);
  }

  @Override
  public byte[] read(Attachment attachment) throws IOException {
    return AttachmentReader.of(pleach).read(attachment);
  }
}
