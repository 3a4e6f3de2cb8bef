"""Reads saved Pleach documents. The package follows docs/spec, and shares no code with Pleach."""
