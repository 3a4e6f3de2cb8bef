package dev.pleach.mvds.internal;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;

/** Runs {@link WirePropertyTest} with more tries than a regular build has time for. */
@Tag("long")
@PropertyDefaults(tries = 1_000)
@Tag("extended")
class WirePropertyLongTest extends WirePropertyTest {}
