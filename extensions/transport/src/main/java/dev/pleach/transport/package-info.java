/**
 * Provides {@link dev.pleach.transport.MessageTransport}, which turns a broker, a serial link or a
 * similar medium into a transport.
 */
@NullMarked
package dev.pleach.transport;

import org.jspecify.annotations.NullMarked;
