/**
 * {@code Engine} creates and connects the components of a replica, which all run on the engine
 * thread. The other classes are the components that coordinate several packages, such as {@code
 * ScopeLifecycle}, {@code DocumentReader} and {@code MemberLogWriter}.
 */
package dev.pleach.replica.internal.engine;
