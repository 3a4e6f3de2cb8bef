package dev.pleach.docdb.internal.executor;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A write that is ready to start.
 *
 * @param documents the keys of all documents that the write reads or changes in its only commit;
 *     empty if the write searches for its documents or needs several commits
 * @param start starts the write, on any thread
 */
public record PreparedWrite<T>(List<?> documents, Function<WriteTurn, CompletionStage<T>> start) {}
