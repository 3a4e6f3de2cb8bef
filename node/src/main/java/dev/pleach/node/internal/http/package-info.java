/** Contains the HTTP API of a node: the server, the endpoints and a client. */
@NullMarked
package dev.pleach.node.internal.http;

import org.jspecify.annotations.NullMarked;
