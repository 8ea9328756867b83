"""The implementation of tools/reference. All paths are relative to the repository root."""
