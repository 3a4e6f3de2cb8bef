/** Stores the subscriptions of collections, and evaluates filters for the engine. */
package dev.pleach.docdb.internal.subscription;
