/** Contains the commands that send requests to a running node. */
@NullMarked
package dev.pleach.node.internal.cli.client;

import org.jspecify.annotations.NullMarked;
