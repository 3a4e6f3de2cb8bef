/**
 * Access control for scopes. {@code ScopeAccess} is consulted wherever blocks are created,
 * received, read or offered. {@code MemberLogs} provides the access rules of private databases.
 */
package dev.pleach.replica.internal.kernel.access;
