/** Tests the web pages of the node, and controls browsers for these tests. */
@NullMarked
package dev.pleach.node.browser;

import org.jspecify.annotations.NullMarked;
