"""The package's tests run in a clone, with the collection and the helpers of its tests."""

from offline import no_dns  # noqa: F401
from remote_tmp import own_remote_tmp  # noqa: F401
