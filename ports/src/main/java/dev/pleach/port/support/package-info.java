/**
 * Provides optional utilities for adapter authors: serial execution on bounded thread pools that
 * have terminated when {@code close} returns, a send queue with back-pressure, a rate-limited log
 * that untrusted peers cannot flood, and reads with size and time limits. No port requires these
 * classes.
 */
package dev.pleach.port.support;
