package dev.pleach.adapter.s3;

import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;

/**
 * Opens a bucket of Amazon S3, MinIO, Cloudflare R2, Garage or another S3-compatible service as
 * remote storage. An address looks like {@code s3://bucket/prefix?region=eu-west-1}. Add {@code
 * &endpoint=https://…} for a service other than Amazon's.
 *
 * <p>Credentials come from the standard AWS locations and never from the address: first the
 * environment ({@code AWS_ACCESS_KEY_ID}, {@code AWS_SECRET_ACCESS_KEY}, {@code
 * AWS_SESSION_TOKEN}), then the profile {@code AWS_PROFILE} in {@code ~/.aws}. The credentials are
 * read again for each call.
 */
public final class S3StorageProvider implements RemoteStorageProvider {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

  /** Creates the provider. Called by {@link java.util.ServiceLoader}. */
  public S3StorageProvider() {}

  @Override
  public String name() {
    return "s3";
  }

  /**
   * {@inheritDoc}
   *
   * <p>The address of the returned storage omits the region, so that the address stays the same
   * when a region is added.
   *
   * @throws dev.pleach.port.StorageException if there are no credentials
   */
  @Override
  public RemoteStorage open(String address) {
    return open(address, System.getenv(), Path.of(System.getProperty("user.home")));
  }

  static RemoteStorage open(String address, Map<String, String> environment, Path home) {
    S3Address parsed = S3Address.parse(address);
    AwsSettings settings = new AwsSettings(environment, home);
    settings.credentials();
    // Use plain HTTP/1.1, because an upgrade request for HTTP/2 confuses some servers.
    HttpClient http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();
    BucketClient bucket =
        new BucketClient(parsed, settings, http, Clock.systemUTC(), RESPONSE_TIMEOUT);
    return new RemoteStorage(
        parsed.withoutRegion(), new S3ContentStore(bucket), new S3RecordStore(bucket));
  }
}
