/** Documents and scopes leave for good: what is written of that, and how it is obeyed. */
package dev.pleach.replica.internal.erasure;
