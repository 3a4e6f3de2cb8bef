/** Handles the calls that a web page makes to its peer, and sends events to the page. */
@NullMarked
package dev.pleach.browser.engine;

import org.jspecify.annotations.NullMarked;
