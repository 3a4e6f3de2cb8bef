/** Reports problems, and finds the writes that are unsent, waiting or without effect. */
package dev.pleach.replica.internal.diagnosis;
