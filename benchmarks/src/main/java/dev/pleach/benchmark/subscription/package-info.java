/** Measures the costs of subscriptions, in a simulated network with SQLite stores. */
@NullMarked
package dev.pleach.benchmark.subscription;

import org.jspecify.annotations.NullMarked;
