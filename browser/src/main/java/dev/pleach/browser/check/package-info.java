/** Generates random workloads that check whether all runtimes compute the same results. */
@NullMarked
package dev.pleach.browser.check;

import org.jspecify.annotations.NullMarked;
