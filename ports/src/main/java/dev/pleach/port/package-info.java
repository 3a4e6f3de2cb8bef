/**
 * Defines the ports, which are the interfaces that the environment must implement: stores,
 * transports, clocks, entropy and keys.
 */
package dev.pleach.port;
