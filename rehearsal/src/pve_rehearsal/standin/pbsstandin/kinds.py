"""The section configs of PBS (pbs-config/src/*.rs)."""

from __future__ import annotations

from .sections import SectionFile, created_by

DATASTORE = SectionFile(
    "datastore.cfg",
    "datastore",
    {"datastore": created_by("/config/datastore", "name", "reuse-datastore", "overwrite-in-use")},
)
PRUNE = SectionFile("prune.cfg", "prune", {"prune": created_by("/config/prune", "id")})
VERIFY = SectionFile("verification.cfg", "verification", {"verification": created_by("/config/verify", "id")})
SYNC = SectionFile("sync.cfg", "sync", {"sync": created_by("/config/sync", "id")})
REMOTE = SectionFile("remote.cfg", "remote", {"remote": created_by("/config/remote", "name")})
TRAFFIC = SectionFile("traffic-control.cfg", "traffic-control", {"rule": created_by("/config/traffic-control", "name")})
S3 = SectionFile("s3.cfg", "s3", {"s3-endpoint": created_by("/config/s3", "id")})
METRICS = SectionFile(
    "metricserver.cfg",
    "metricserver",
    {kind: created_by(f"/config/metrics/{kind}", "name") for kind in ("influxdb-http", "influxdb-udp")},
)
