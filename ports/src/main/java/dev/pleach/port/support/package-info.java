/**
 * Provides optional utilities for adapter authors: serial execution on bounded thread pools that
 * have terminated when {@code close} returns, and a send queue with back-pressure. No port requires
 * these classes.
 */
package dev.pleach.port.support;
