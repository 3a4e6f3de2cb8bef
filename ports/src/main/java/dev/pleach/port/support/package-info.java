/**
 * Provides optional utilities for adapter authors: serial execution on bounded thread pools that
 * have terminated when {@code close} returns, a send queue with back-pressure, a rate-limited log
 * that untrusted peers cannot flood, reads with size and time limits, and a lock file for a store.
 * No port requires these classes.
 */
package dev.pleach.port.support;
