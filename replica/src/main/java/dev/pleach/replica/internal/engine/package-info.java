/**
 * {@code Engine} creates and connects the components of a replica, which all run on the engine
 * thread. The other classes coordinate several features, such as {@code ScopeLifecycle} and {@code
 * DeferredLeaves}.
 */
package dev.pleach.replica.internal.engine;
