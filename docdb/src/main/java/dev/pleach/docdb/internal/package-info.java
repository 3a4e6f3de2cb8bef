/** Provides the bounded event queues that the inspector and the flows of Kotlin also use. */
package dev.pleach.docdb.internal;
