/** Permanent erasure of documents and scopes: writes erasure lists and applies them. */
package dev.pleach.replica.internal.feature.erasure;
