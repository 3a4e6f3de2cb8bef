package dev.pleach.adapter.s3;

import dev.pleach.port.RemoteStorage;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.blobstore.options.CreateContainerOptions;
import org.gaul.s3proxy.nio2blob.TransientNio2BlobStore;

/**
 * Runs an in-memory S3 server on loopback that verifies signatures. Set the system property {@code
 * pleach.s3} to {@code s3://bucket?endpoint=…} to use an external bucket instead, with the
 * credentials from the environment.
 */
final class S3ServerFixture implements AutoCloseable {
  static final String EXTERNAL_BUCKET = System.getProperty("pleach.s3", "");
  static final String BUCKET = "hedge";
  static final Map<String, String> CREDENTIALS =
      Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret");

  private final S3Proxy proxy;

  S3ServerFixture() throws Exception {
    TransientNio2BlobStore store = new TransientNio2BlobStore();
    store.createContainer(BUCKET, CreateContainerOptions.NONE);
    proxy =
        S3Proxy.builder()
            .blobStore(store)
            .awsAuthentication(AuthenticationType.AWS_V4, "id", "secret")
            .endpoint(URI.create("http://127.0.0.1:0"))
            .build();
    proxy.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + proxy.getPort();
  }

  /** Opens the storage under a key prefix. */
  RemoteStorage open(String prefix) {
    if (!EXTERNAL_BUCKET.isEmpty()) {
      return new S3StorageProvider()
          .open(EXTERNAL_BUCKET.replaceFirst("/?(?=\\?|$)", "/test-" + prefix));
    }
    String address = "s3://" + BUCKET + "/" + prefix + "?endpoint=" + endpoint();
    return S3StorageProvider.open(address, CREDENTIALS, Path.of("no", "home"));
  }

  @Override
  public void close() throws Exception {
    proxy.stop();
  }
}
