/** Invites, peer discovery, and hosting of the databases of other users. */
package dev.pleach.docdb.internal.network;
