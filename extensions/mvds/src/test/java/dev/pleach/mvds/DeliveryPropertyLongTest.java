package dev.pleach.mvds;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Runs {@link DeliveryPropertyTest} with more tries than a regular build has time for. */
@Tag("long")
@PropertyDefaults(tries = 2_000, shrinking = ShrinkingMode.OFF)
@Tag("extended")
class DeliveryPropertyLongTest extends DeliveryPropertyTest {}
