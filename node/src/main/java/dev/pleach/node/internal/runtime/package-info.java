/** Assembles a complete node in this process from its data directory, adapters and topics. */
@NullMarked
package dev.pleach.node.internal.runtime;

import org.jspecify.annotations.NullMarked;
