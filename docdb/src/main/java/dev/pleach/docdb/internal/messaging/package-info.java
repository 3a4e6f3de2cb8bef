/** Creates message topics, and encrypts the messages among the members of a database. */
package dev.pleach.docdb.internal.messaging;
