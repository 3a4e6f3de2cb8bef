/** Tests monitoring, proxies, failover and recovery from faults with running nodes. */
@NullMarked
package dev.pleach.node.operations;

import org.jspecify.annotations.NullMarked;
