/** Tests the npm package together with a node, in browsers and under Node. */
@NullMarked
package dev.pleach.verification.browser;

import org.jspecify.annotations.NullMarked;
