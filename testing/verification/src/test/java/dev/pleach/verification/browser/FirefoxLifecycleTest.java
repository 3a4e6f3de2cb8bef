package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the lifecycle of tabs in Firefox.
 *
 * <p>The tests need the built npm package, and the Debian package firefox-esr.
 */
@Tag("soak")
class FirefoxLifecycleTest extends TabLifecycleContract<Firefox.Page> {
  private Firefox browser;

  @Override
  AutoCloseable startBrowser(Path folder) throws Exception {
    browser = new Firefox(folder);
    return browser;
  }

  @Override
  Firefox.Page createTab() throws Exception {
    return browser.open(site.origin());
  }

  @Override
  void destroyTab(Firefox.Page tab) throws Exception {
    tab.close();
  }

  @Override
  void clearSiteData(Firefox.Page tab) throws Exception {
    tab.run(
        """
        const root = await navigator.storage.getDirectory()
        await root.getFileHandle('probe', { create: true })
        await fetch('/clear')
        """);
    tab.await(
        "navigator.storage.getDirectory().then(root => root.getFileHandle('probe')).catch(e => e.name)",
        "NotFoundError");
  }

  @Test
  void open_inPrivateWindow_namesRemedy(@TempDir Path folder) throws Exception {
    String preference = "user_pref('browser.privatebrowsing.autostart', true);";
    try (Firefox privateBrowser = new Firefox(folder, preference)) {
      assertThat(failureOf(privateBrowser.open(site.origin()), openExpression()))
          .startsWith("Unsupported: ")
          .contains("not private", "memory: true");
    }
  }
}
