package dev.pleach.adapter.s3;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.StorageException;
import java.util.Map;
import java.util.Optional;

/**
 * Stores contents as S3 objects. The key of an object equals the path that the content has in
 * folder storage.
 */
final class S3Contents implements ContentStore {
  private final Bucket bucket;
  private volatile boolean isClosed;

  S3Contents(Bucket bucket) {
    this.bucket = bucket;
  }

  private String key(Digest name) {
    if (isClosed) {
      throw new StorageException(bucket + " is closed");
    }
    return "contents/" + name.hex().substring(0, 2) + "/" + name.hex();
  }

  @Override
  public Digest put(byte[] content) {
    if (content.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "content must have at most " + BYTES_MAX + " bytes, got " + content.length);
    }
    Digest name = Digest.sha256(content);
    Bucket.Answer answer = bucket.put(key(name), content, Map.of());
    if (!answer.isGood()) {
      throw bucket.refused(answer);
    }
    return name;
  }

  @Override
  public Optional<byte[]> get(Digest name) {
    Bucket.Answer answer = bucket.get(key(name));
    if (!answer.isGood() && !answer.isMissing()) {
      throw bucket.refused(answer);
    }
    return Optional.of(answer.body()).filter(content -> Digest.sha256(content).equals(name));
  }

  @Override
  public boolean has(Digest name, int length) {
    Bucket.Answer answer = bucket.head(key(name));
    if (!answer.isGood() && answer.status() != 404) {
      throw bucket.refused(answer);
    }
    return answer.isGood() && answer.length().orElse(length) == length;
  }

  @Override
  public void drop(Digest name) {
    bucket.delete(key(name));
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
