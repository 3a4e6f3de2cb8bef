package dev.pleach.dag.member.internal;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Runs the property tests of {@link MemberHistoryTest} with many more histories. */
@Tag("long")
@PropertyDefaults(tries = 300, shrinking = ShrinkingMode.OFF)
@Tag("extended")
class MemberHistoryLongTest extends MemberHistoryTest {}
