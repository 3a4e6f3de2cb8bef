/**
 * Implements a durable store on a few files that were opened in advance, as is required in a web
 * page.
 */
@NullMarked
package dev.pleach.browser.store;

import org.jspecify.annotations.NullMarked;
