package dev.pleach.adapter.libp2p.internal.stream;

/**
 * The registration of a protocol for inbound streams.
 *
 * @param id the protocol id in multistream-select
 * @param streamsMax the maximum number of streams of this protocol that a peer may have open at a
 *     time
 * @param idleMillisMax the idle time after which a stream is reset; 0 for no timeout
 * @param handler creates the handler of one stream
 */
public record StreamProtocol(
    String id, int streamsMax, long idleMillisMax, StreamHandler.Factory handler) {}
