/**
 * Contains the HTTP server, its endpoints and the web page, for an application and for the node.
 */
@NullMarked
package dev.pleach.inspector.internal.http;

import org.jspecify.annotations.NullMarked;
