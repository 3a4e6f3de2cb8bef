/**
 * Configures the tests of all modules, and checks the output of the build. JUnit and jqwik load the
 * test settings through {@link java.util.ServiceLoader}. This package is not published.
 */
@NullMarked
package dev.pleach.build;

import org.jspecify.annotations.NullMarked;
