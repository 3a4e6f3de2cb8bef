/** Tests the removal of a stolen phone whose thief goes on calling the public API. */
package dev.pleach.test.theft;
