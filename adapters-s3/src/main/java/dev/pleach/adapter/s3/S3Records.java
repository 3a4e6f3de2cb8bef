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
final class S3Records implements NameSystem {
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]+/(?!\\.{1,2}$)[^/]+");

  private final Bucket bucket;
  private volatile boolean isClosed;

  S3Records(Bucket bucket) {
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
        if (NAME.matcher(name).matches() && isShort(object)) {
          found.put(name, Bucket.version(object.getOrDefault("ETag", "")));
        }
      }
      next = Optional.ofNullable(page.get(0).get("NextContinuationToken"));
    } while (next.isPresent());
    return found;
  }

  private List<Map<String, String>> page(Bucket.Answer answer) {
    try {
      return Xml.groups(answer.body(), "Contents");
    } catch (XMLStreamException e) {
      throw new StorageException(
          bucket + " sent a response that is not a list: " + e.getMessage(), e);
    }
  }

  private static boolean isShort(Map<String, String> object) {
    String size = object.getOrDefault("Size", "0");
    return size.matches("\\d{1,9}") && Integer.parseInt(size) <= RECORD_BYTES_MAX;
  }

  @Override
  public Optional<Named> read(String name) {
    String key = key(name);
    if (!NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    Bucket.Answer answer = bucket.get(key);
    if (answer.isMissing()) {
      return Optional.empty();
    }
    if (!answer.isGood()) {
      throw bucket.refused(answer);
    }
    return answer
        .etag()
        .filter(etag -> answer.body().length <= RECORD_BYTES_MAX)
        .map(etag -> new Named(answer.body(), etag));
  }

  @Override
  public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
    NameSystem.requireWritable(name, bytes);
    Map<String, String> condition =
        last.map(version -> Map.of("If-Match", "\"" + version + "\""))
            .orElse(Map.of("If-None-Match", "*"));
    Bucket.Answer answer = bucket.put(key(name), bytes, condition);
    if (answer.status() == 501) { // The server does not support conditional writes.
      if (!read(name).map(Named::version).equals(last)) {
        return Optional.empty();
      }
      answer = bucket.put(key(name), bytes, Map.of());
    }
    if (answer.isGood()) {
      return answer.etag().or(() -> read(name).map(Named::version));
    }
    if (answer.status() == 412 || (answer.isMissing() && last.isPresent())) {
      return answer.isRepeated() ? whatWasWritten(name, bytes) : Optional.empty();
    }
    throw bucket.refused(answer);
  }

  /**
   * Returns the version that an earlier attempt wrote, in case the response to that attempt was
   * lost.
   */
  private Optional<String> whatWasWritten(String name, byte[] bytes) {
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
