package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.Sizes;
import dev.pleach.node.internal.cli.console.Confirmation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code client doc erase-attachment}, which permanently deletes the content of an
 * attachment.
 */
@Command(
    name = "erase-attachment",
    description = {
      "Permanently deletes the content of an attachment from this node and its remote"
          + " storages.",
      "The document is not changed. Other devices keep their copies until a day after"
          + " the reference is purged or erased."
    })
final class DocEraseAttachmentCommand extends NodeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "COLLECTION")
  private String collection = "";

  @Parameters(index = "1", paramLabel = "ID", description = JsonArguments.ID_HELP)
  private String id = "";

  @Parameters(index = "2", paramLabel = "PATH", description = "The field, such as photos.front.")
  private String path = "";

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  public Integer call() {
    JsonNode key = JsonArguments.id(id);
    NodeClient node = client();
    Document document =
        node.find(collection, key).orElseThrow(() -> MissingDocument.of(node, collection, key));
    String location = "'%s' of the document %s in '%s'".formatted(path, key, collection);
    Attachment attachment =
        document
            .attachment(path)
            .orElseThrow(() -> new Failures.BadInputException(location + " is not an attachment"));
    confirmation.require(
        "This erases the %s at %s.".formatted(Sizes.format(attachment.length()), location));
    String call = Document.of("attachment", attachment).toJson();
    node.call("attachment/erase", (ObjectNode) Json.parse("an attachment", call));
    return 0;
  }
}
