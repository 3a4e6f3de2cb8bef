package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.port.Store;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Opens a store with an outdated driver, which the build downloads. */
class DriverVersionCheckTest {
  private static URL location(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  @Test
  void open_outdatedDriver_namesVersionAndRemedy(@TempDir Path folder) throws Exception {
    URL[] classPath = {
      Path.of("target/outdated/sqlite-jdbc-3.42.0.0.jar").toUri().toURL(),
      location(SqliteStore.class),
      location(Store.class),
      location(Cid.class),
      location(Logger.class)
    };
    try (URLClassLoader loader =
        new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
      Method open = loader.loadClass(SqliteStore.class.getName()).getMethod("open", Path.class);
      assertThatThrownBy(() -> open.invoke(null, folder.resolve("pleach.db")))
          .cause()
          .hasMessageContainingAll("3.42.0.0 is too old", "upgrade", "sqlite-jdbc.version");
    }
    assertThat(folder).isEmptyDirectory();
  }
}
