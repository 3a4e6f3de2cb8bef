/**
 * Implements GossipSub, which forwards short messages from peer to peer to all subscribers of a
 * topic.
 */
@NullMarked
package dev.pleach.adapter.libp2p.internal.gossip;

import org.jspecify.annotations.NullMarked;
