/**
 * Contains the signalling server (docs/spec/signalling.md), which provides rooms in which peers
 * find each other. {@link dev.pleach.node.signal.SignalServer} runs the server in any process, and
 * {@code pleach signal} runs the server in its own process.
 */
@NullMarked
package dev.pleach.node.signal;

import org.jspecify.annotations.NullMarked;
