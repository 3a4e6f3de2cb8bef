/**
 * Implements the wire format, the sync records and the message log of 2/MVDS. This package is not
 * public API.
 */
package dev.pleach.mvds.internal;
