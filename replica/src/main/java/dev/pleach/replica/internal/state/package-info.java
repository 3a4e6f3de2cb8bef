/**
 * {@link dev.pleach.replica.internal.state.SyncStateService} creates and connects the components of
 * the subpackages, and {@code Responder} answers the questions of peers. Each of {@code peer},
 * {@code receipt}, {@code status} and {@code run} uses only the subpackages before it in this list.
 */
package dev.pleach.replica.internal.state;
