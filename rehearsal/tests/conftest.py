"""The package's tests run in a clone, with the collection and the helpers of its tests."""

from offline import no_dns  # noqa: F401
