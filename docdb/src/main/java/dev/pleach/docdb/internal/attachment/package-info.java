/** Splits attachments into chunks, streams the chunks, and fetches attachments from peers. */
package dev.pleach.docdb.internal.attachment;
