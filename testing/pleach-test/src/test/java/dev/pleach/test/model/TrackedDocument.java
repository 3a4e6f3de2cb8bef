package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.replica.ScopeMembership;

/**
 * One incarnation of a document. Erasing the document or its collection starts a new incarnation.
 */
record TrackedDocument(DocumentLocation location, ScopeMembership scope, DocumentId id) {}
