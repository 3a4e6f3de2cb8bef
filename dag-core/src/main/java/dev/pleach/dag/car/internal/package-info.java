/**
 * Reads and writes content-addressed archives (CAR version 1), which are sequences of blocks, each
 * preceded by its CID.
 *
 * @see <a href="https://ipld.io/specs/transport/car/carv1/">CARv1 specification</a>
 */
package dev.pleach.dag.car.internal;
