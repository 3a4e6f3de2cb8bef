/** Creates and connects the components of a replica, which all run on the engine thread. */
package dev.pleach.replica.internal.engine;
