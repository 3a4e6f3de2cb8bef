"""Writes the files of the conformance vectors, and checks the reader against the vectors."""
