/**
 * Delivers acknowledged messages to groups of peers that are rarely online, using 2/MVDS with the
 * metadata of 4/MVDS-META. The entry point is {@link dev.pleach.mvds.Messenger}.
 */
package dev.pleach.mvds;
