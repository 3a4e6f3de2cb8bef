/** Sync through logs in remote storages, for replicas that are never online at the same time. */
package dev.pleach.replica.internal.feature.remote;
