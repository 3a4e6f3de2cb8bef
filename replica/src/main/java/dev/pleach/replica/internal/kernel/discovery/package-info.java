/**
 * Peer discovery. {@code BroadcastDiscovery} publishes and receives the addresses of peers under a
 * topic.
 */
package dev.pleach.replica.internal.kernel.discovery;
