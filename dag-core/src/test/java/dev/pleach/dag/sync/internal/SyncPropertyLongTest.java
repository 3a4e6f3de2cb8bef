package dev.pleach.dag.sync.internal;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Tests the properties of {@link SyncPropertyTest} with more tries than a regular build has time
 * for.
 */
@Tag("long")
@PropertyDefaults(tries = 300, shrinking = ShrinkingMode.OFF)
@Tag("extended")
class SyncPropertyLongTest extends SyncPropertyTest {}
