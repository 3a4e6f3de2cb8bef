package dev.pleach.docdb.internal.limit;

/** Describes a consumer of memory in the message of a failure. */
public record MemoryUse(String subject, String remedy) {}
