/** Compiles the peer to WebAssembly when the npm package is built. */
@NullMarked
package dev.pleach.browser.build;

import org.jspecify.annotations.NullMarked;
