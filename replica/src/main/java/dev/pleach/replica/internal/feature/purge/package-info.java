/**
 * Writes purge records and applies them, which replaces blocks with stubs (docs/spec/purges.md).
 */
@org.jspecify.annotations.NullMarked
package dev.pleach.replica.internal.feature.purge;
