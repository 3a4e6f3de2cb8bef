/** Tests real nodes while their processes and servers fail. Start reading at {@code ChaosRun}. */
@NullMarked
package dev.pleach.node.chaos;

import org.jspecify.annotations.NullMarked;
