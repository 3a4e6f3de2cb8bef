package dev.pleach.node.chaos;

/**
 * Reports that a node has not answered a request with success. A write may still have taken effect.
 */
final class RequestFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RequestFailedException(ClusterNode node, String reason) {
    super(node + ": " + reason);
  }
}
