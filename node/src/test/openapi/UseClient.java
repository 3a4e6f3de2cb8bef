import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.AttachmentsApi;
import org.openapitools.client.api.CollectionsApi;
import org.openapitools.client.api.DatabasesApi;
import org.openapitools.client.api.DocumentsApi;
import org.openapitools.client.model.AttachmentGetRequest;
import org.openapitools.client.model.CollectionCreateRequest;
import org.openapitools.client.model.DatabaseCreateRequest;
import org.openapitools.client.model.DocFindOneAndDeleteRequest;
import org.openapitools.client.model.DocInsertRequest;

/** Uses the generated Java client. The arguments are the URL and the token of an empty node. */
public class UseClient {
  public static void main(String[] arguments) throws Exception {
    ApiClient client = new ApiClient().setBasePath(arguments[0]);
    client.setBearerToken(arguments[1]);

    byte[] photo = new byte[5_000];
    new Random(1).nextBytes(photo);
    Path file = Files.write(Path.of("photo.bin"), photo);
    AttachmentsApi attachments = new AttachmentsApi(client);
    var stored = attachments.attachmentPut(file.toFile(), null);
    Files.delete(file);
    client.setTempFolderPath(".");
    File downloaded = attachments.attachmentGet(new AttachmentGetRequest().attachment(stored));
    if (!Arrays.equals(photo, Files.readAllBytes(downloaded.toPath()))) {
      throw new AssertionError("the downloaded attachment differs from the uploaded file");
    }

    new DatabasesApi(client).databaseCreate(new DatabaseCreateRequest());
    new CollectionsApi(client).collectionCreate(new CollectionCreateRequest().collection("jobs"));
    DocumentsApi documents = new DocumentsApi(client);
    var old = Map.of("_id", "alt", "priority", 1, "created", 1);
    var urgent = Map.of("_id", "überfällig 京", "priority", 9, "created", 2);
    documents.docInsert(new DocInsertRequest().collection("jobs").document(List.of(old, urgent)));
    var request =
        new DocFindOneAndDeleteRequest()
            .collection("jobs")
            .filter(Map.of())
            .sort(List.of(Map.of("priority", -1), Map.of("created", 1)));
    var deleted = documents.docFindOneAndDelete(request).getDocument();
    if (!urgent.equals(deleted)) {
      throw new AssertionError("expected the urgent job, got " + deleted);
    }
  }
}
