/**
 * Views: rows that higher layers derive from documents, and that are kept up to date with those
 * documents.
 */
package dev.pleach.replica.internal.feature.view;
