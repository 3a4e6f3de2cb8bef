package dev.pleach.browser.build;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import org.jspecify.annotations.Nullable;

/**
 * Hides the classes of the running JDK from TeaVM. Otherwise TeaVM would silently use JDK classes
 * where its own class library has none. JDK classes have a different licence, and they use threads.
 */
final class JdkHidingClassLoader extends ClassLoader {
  JdkHidingClassLoader(ClassLoader parent) {
    super(parent);
  }

  private static boolean isJdkResource(URL url) {
    return url.getProtocol().equals("jrt");
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return Collections.enumeration(
        Collections.list(super.getResources(name)).stream()
            .filter(url -> !isJdkResource(url))
            .toList());
  }

  @Override
  public @Nullable URL getResource(String name) {
    URL first = super.getResource(name);
    if (first == null || !isJdkResource(first)) {
      return first;
    }
    try {
      Enumeration<URL> others = getResources(name);
      return others.hasMoreElements() ? others.nextElement() : null;
    } catch (IOException _) {
      return null;
    }
  }
}
