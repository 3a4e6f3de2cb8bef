/** Implements invites, peer discovery, and the hosting of other users' databases. */
package dev.pleach.docdb.internal.network;
