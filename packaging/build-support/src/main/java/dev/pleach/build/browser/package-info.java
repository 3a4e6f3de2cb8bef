/** Controls Chromium for the tests of several modules. This package is not published. */
@NullMarked
package dev.pleach.build.browser;

import org.jspecify.annotations.NullMarked;
