/** Makes the event loop, the sockets and the files of a web worker available to Java. */
@NullMarked
package dev.pleach.browser.page;

import org.jspecify.annotations.NullMarked;
