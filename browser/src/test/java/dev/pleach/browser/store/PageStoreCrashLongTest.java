package dev.pleach.browser.store;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;

/** Tests crash recovery like {@link PageStoreCrashTest}, but with many more seeds. */
@Tag("long")
@PropertyDefaults(tries = 1_000)
@Tag("extended")
class PageStoreCrashLongTest extends PageStoreCrashTest {}
