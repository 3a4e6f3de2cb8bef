package dev.pleach.port;

import dev.pleach.dag.Digest;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Implements the option {@code saved} of storage addresses, which overrides {@link
 * ContentStore#isOnThisDevice}. Providers never see the option, and refuse each option that they do
 * not know.
 */
final class SavedOption {
  /** Matches the text before the option, the separator, the value, and the later options. */
  private static final Pattern ADDRESS =
      Pattern.compile("(?i)([^?]*(?=\\?)|.*?\\?.*?)([?&])saved=([^/\\\\&]*)(?:&(.*)|[/\\\\]?\\s*)");

  private SavedOption() {}

  /**
   * Opens a storage by its address without the option, and applies the option.
   *
   * @throws IllegalArgumentException if the option has an unknown value
   */
  static RemoteStorage open(String address, Function<String, RemoteStorage> opener) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      return opener.apply(address);
    }
    boolean needsReader =
        switch (parts.group(3).trim().toLowerCase(Locale.ROOT)) {
          case "read" -> true;
          case "written" -> false;
          default ->
              throw new IllegalArgumentException(
                  "'" + address + "' has an unknown option: write ?saved=read or ?saved=written");
        };
    String laterOptions = parts.group(4) == null ? "" : parts.group(2) + parts.group(4);
    RemoteStorage storage = opener.apply(parts.group(1) + laterOptions);
    return new RemoteStorage(
        storage.address(), new DeclaredContents(storage.contents(), needsReader), storage.names());
  }

  private record DeclaredContents(ContentStore delegate, boolean isOnThisDevice)
      implements ContentStore {
    @Override
    public Digest put(byte[] content) {
      return delegate.put(content);
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      return delegate.get(name);
    }

    @Override
    public boolean has(Digest name, int length) {
      return delegate.has(name, length);
    }

    @Override
    public void drop(Digest name) {
      delegate.drop(name);
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
