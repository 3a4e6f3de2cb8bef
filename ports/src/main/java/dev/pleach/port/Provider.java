package dev.pleach.port;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.TreeMap;

/**
 * A named factory for the adapters of one technology, which is discovered with {@link
 * ServiceLoader}. If an adapter is on the class path or module path, programs can look up its
 * provider by the name that their user has chosen. A provider must be a public class with a public
 * no-argument constructor.
 */
public sealed interface Provider permits StoreProvider, TransportProvider, RemoteStorageProvider {
  /**
   * Returns the name by which users select this provider. The name consists of the characters a-z,
   * digits and hyphens.
   */
  String name();

  /**
   * Looks up a provider by name. Results are not cached, so each call searches again.
   *
   * @param port {@link StoreProvider}, {@link TransportProvider} or {@link RemoteStorageProvider}
   * @throws IllegalArgumentException if no provider or several providers have the name; the message
   *     lists the available providers
   */
  static <T extends Provider> T named(Class<T> port, String name) {
    TreeMap<String, List<T>> byName = new TreeMap<>();
    ServiceLoader.load(port)
        .forEach(one -> byName.computeIfAbsent(one.name(), key -> new ArrayList<>()).add(one));
    List<T> chosen = byName.getOrDefault(name, List.of());
    if (chosen.size() == 1) {
      return chosen.get(0);
    }
    String kind =
        port.getSimpleName()
            .replace("Provider", "")
            .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
            .toLowerCase(Locale.ROOT);
    throw new IllegalArgumentException(
        (chosen.isEmpty() ? "no " + kind : "more than one " + kind)
            + " '"
            + name
            + "'; on the class path: "
            + (byName.isEmpty() ? "none" : String.join(", ", byName.keySet())));
  }
}
