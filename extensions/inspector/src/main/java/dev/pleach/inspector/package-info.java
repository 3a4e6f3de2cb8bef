/**
 * Serves a web page that shows the data of a running application, for debugging. The internal
 * packages contain that page and the HTTP API, which the node also serves.
 */
@NullMarked
package dev.pleach.inspector;

import org.jspecify.annotations.NullMarked;
