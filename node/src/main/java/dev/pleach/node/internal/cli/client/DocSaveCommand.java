package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.WholeFile;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.cli.console.ByteProgress;
import dev.pleach.node.internal.text.CommandInput;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.node.internal.text.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code client doc save}, which writes the attachment, string or bytes in a field to a
 * file.
 */
@Command(
    name = "save",
    description = {
      "Writes a photo or another attachment of a document to a file.",
      "Also writes a string or bytes that are stored in the document itself. The node"
          + " downloads missing content from connected peers."
    })
final class DocSaveCommand extends NodeCommand implements Callable<Integer> {
  private static final int BUFFER_BYTES = 1 << 16;

  @Parameters(index = "0", paramLabel = "COLLECTION")
  private String collection = "";

  @Parameters(index = "1", paramLabel = "ID", description = JsonArguments.ID_HELP)
  private String id = "";

  @Parameters(index = "2", paramLabel = "PATH", description = "The field, such as photos.front.")
  private String path = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "The file to write. The file appears only when it is complete. Default:"
              + " standard output.")
  private @Nullable String output;

  @Option(names = "--force", description = "Replaces an existing file.")
  private boolean isForced;

  @Override
  public Integer call() throws IOException {
    Optional<Path> file =
        Optional.ofNullable(output).filter(name -> !name.equals("-")).map(CommandInput::path);
    if (file.isPresent()) {
      requireWritableTarget(file.get());
    } else if (output == null && Terminal.isAvailable()) {
      throw new Failures.BadInputException(
          "-o FILE is needed, because the file would otherwise be printed on the terminal");
    }
    JsonNode key = JsonArguments.id(id);
    NodeClient node = client();
    Optional<Document> document = node.find(collection, key);
    if (document.isEmpty()) {
      throw MissingDocument.of(node, collection, key);
    }
    Value value = value(document.get());
    if (file.isPresent()) {
      return WholeFile.write(file.get(), isForced, out -> write(node, value, out));
    }
    return write(node, value, StandardOutput.stream());
  }

  private void requireWritableTarget(Path file) {
    if (Files.isDirectory(file)) {
      throw new Failures.BadInputException(
          "'" + file + "' is a folder: specify a file in the folder");
    }
    if (Files.isRegularFile(file) && !isForced) {
      throw new Failures.BadInputException(
          "'" + file + "' already exists: use --force to replace the file");
    }
  }

  private Value value(Document document) {
    return document
        .get(path)
        .orElseThrow(() -> new Failures.BadInputException(documentError("has no '" + path + "'")));
  }

  private String documentError(String reason) {
    return "the document " + JsonArguments.id(id) + " in '" + collection + "' " + reason;
  }

  /** Writes the value to the stream, and returns the exit code. */
  private int write(NodeClient node, Value value, OutputStream out) throws IOException {
    Optional<Attachment> attachment = Attachment.of(value);
    if (attachment.isPresent()) {
      ByteProgress progress = new ByteProgress(attachment.get().length());
      progress.add(0); // the node may have to download the attachment first
      try (InputStream in = node.adminClient().getAttachment(value)) {
        copy(in, progress, out);
      } finally {
        progress.end();
      }
    } else if (value instanceof Value.ByteString bytes) {
      out.write(bytes.bytes());
    } else if (value instanceof Value.Text text) {
      out.write(text.value().getBytes(StandardCharsets.UTF_8));
    } else {
      throw new Failures.BadInputException(
          documentError("has neither an attachment nor a string or bytes at '" + path + "'"));
    }
    out.flush();
    return 0;
  }

  private static void copy(InputStream in, ByteProgress progress, OutputStream out)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
      out.write(buffer, 0, read);
      progress.add(read);
    }
  }
}
