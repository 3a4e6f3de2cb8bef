/** Contains the client of a node's HTTP API, and the server for metrics. */
@NullMarked
package dev.pleach.node.internal.http;

import org.jspecify.annotations.NullMarked;
