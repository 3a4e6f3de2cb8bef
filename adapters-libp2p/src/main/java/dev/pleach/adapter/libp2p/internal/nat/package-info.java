/**
 * Implements NAT traversal: the protocols with which peers find out at which addresses they can be
 * reached.
 */
@NullMarked
package dev.pleach.adapter.libp2p.internal.nat;

import org.jspecify.annotations.NullMarked;
