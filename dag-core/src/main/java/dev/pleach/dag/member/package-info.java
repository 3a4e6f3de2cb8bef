/** Provides the roles of the members of a private database, and the secrets of its invites. */
package dev.pleach.dag.member;
