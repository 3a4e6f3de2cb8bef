package dev.pleach.adapter.s3;

import dev.pleach.port.NameSystem;
import dev.pleach.port.StorageException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.xml.stream.XMLStreamException;

/**
 * Stores records as S3 objects, with the ETag as the version. The server compares the ETag in a
 * conditional write. If the server does not support conditional writes, this class compares the
 * ETag before writing.
 */
final class S3RecordStore implements NameSystem {
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]+/(?!\\.{1,2}$)[^/]+");

  private final BucketClient bucket;
  private volatile boolean isClosed;

  S3RecordStore(BucketClient bucket) {
    this.bucket = bucket;
  }

  private String key(String name) {
    if (isClosed) {
      throw new StorageException(bucket + " is closed");
    }
    return "records/" + name;
  }

  @Override
  public SortedMap<String, String> list(String folder) {
    String prefix = bucket.prefix() + key(folder) + "/";
    SortedMap<String, String> found = new TreeMap<>();
    Optional<String> next = Optional.empty();
    do {
      Map<String, String> query = new TreeMap<>();
      query.put("list-type", "2");
      query.put("prefix", prefix);
      query.put("delimiter", "/");
      next.ifPresent(token -> query.put("continuation-token", token));
      List<Map<String, String>> page = page(bucket.query(query));
      for (Map<String, String> object : page.subList(1, page.size())) {
        String name = folder + "/" + object.getOrDefault("Key", "").substring(prefix.length());
        if (NAME.matcher(name).matches() && isWithinSizeLimit(object)) {
          found.put(name, BucketClient.version(object.getOrDefault("ETag", "")));
        }
      }
      next = Optional.ofNullable(page.get(0).get("NextContinuationToken"));
    } while (next.isPresent());
    return found;
  }

  private List<Map<String, String>> page(BucketClient.Response response) {
    try {
      return XmlResponses.groups(response.body(), "Contents");
    } catch (XMLStreamException e) {
      throw new StorageException(
          bucket + " sent a response that is not a list: " + e.getMessage(), e);
    }
  }

  private static boolean isWithinSizeLimit(Map<String, String> object) {
    String size = object.getOrDefault("Size", "0");
    return size.matches("\\d{1,9}") && Integer.parseInt(size) <= RECORD_BYTES_MAX;
  }

  @Override
  public Optional<Named> read(String name) {
    String key = key(name);
    if (!NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    BucketClient.Response response = bucket.get(key);
    if (response.isMissing()) {
      return Optional.empty();
    }
    if (!response.isSuccess()) {
      throw bucket.rejection(response);
    }
    return response
        .etag()
        .filter(etag -> response.body().length <= RECORD_BYTES_MAX)
        .map(etag -> new Named(response.body(), etag));
  }

  @Override
  public Optional<String> write(String name, byte[] bytes, Optional<String> expectedVersion) {
    NameSystem.requireWritable(name, bytes);
    Map<String, String> condition =
        expectedVersion
            .map(version -> Map.of("If-Match", "\"" + version + "\""))
            .orElse(Map.of("If-None-Match", "*"));
    BucketClient.Response response = bucket.put(key(name), bytes, condition);
    if (response.status() == 501) { // The server does not support conditional writes.
      if (!read(name).map(Named::version).equals(expectedVersion)) {
        return Optional.empty();
      }
      response = bucket.put(key(name), bytes, Map.of());
    }
    if (response.isSuccess()) {
      return response.etag().or(() -> read(name).map(Named::version));
    }
    if (response.status() == 412 || (response.isMissing() && expectedVersion.isPresent())) {
      return response.isRetryInDoubt() ? findEarlierWrite(name, bytes) : Optional.empty();
    }
    throw bucket.rejection(response);
  }

  /**
   * Returns the version that an earlier attempt wrote, in case the response to that attempt was
   * lost.
   */
  private Optional<String> findEarlierWrite(String name, byte[] bytes) {
    return read(name).filter(record -> Arrays.equals(record.bytes(), bytes)).map(Named::version);
  }

  @Override
  public void delete(String name) {
    String key = key(name);
    if (NAME.matcher(name).matches()) {
      bucket.delete(key);
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
