/**
 * Replaces classes and methods that cannot be compiled for a web page, or that fail there, because
 * they need threads, reflection or variable handles. A class here replaces the class whose full
 * name follows the name of this package.
 */
package dev.pleach.browser.instead;
