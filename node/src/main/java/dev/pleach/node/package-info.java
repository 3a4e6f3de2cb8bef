/**
 * Contains the {@code pleach} command, which is the composition root: {@code Main} and one class
 * for each subcommand.
 *
 * <p>The supporting code is in the {@code internal} packages. {@code runtime} assembles a node,
 * {@code http} is the node's HTTP API, and {@code process} starts nodes in separate processes.
 * {@code replay} and {@code demo} implement the commands of the same names, and {@code text} parses
 * user input and formats output.
 */
@NullMarked
package dev.pleach.node;

import org.jspecify.annotations.NullMarked;
