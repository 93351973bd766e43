---
# What a fake of Ceph may accept and answer. test_ceph.py checks each line against the real monitors.
#
#   arguments: their names and types
#   answer:    its keys and their types; "*" is any key. A fake may leave out keys. Without this, the answer is empty
#   example:   arguments that get such an answer on the demo rack
#   refusals:  the error numbers, each with arguments that get it on the demo rack, or null if a test has to arrange more

auth del:
  arguments: {entity: str}
auth get:
  arguments: {entity: str}
  answer: [{entity: str, key: str, caps: {"*": str}}]
  example: {entity: client.crash}
  refusals: {ENOENT: {entity: mgr.nobody}}
auth get-or-create:
  arguments: {entity: str, caps: [str]}
  answer: str
  example: {entity: client.crash, format: plain}
auth rm:
  arguments: {entity: str}

config dump:
  answer: [{section: str, name: str, value: str, level: str, can_update_at_runtime: bool, mask: str}]
config help:
  arguments: {key: str}
  answer: {name: str, type: str, min: str, max: str, flags: [str], enum_values: [str]}
  example: {key: osd_op_queue}
  refusals: {ENOENT: {key: no_such_option}}
config rm:
  arguments: {who: str, name: str}
config set:
  arguments: {who: str, name: str, value: str}
  refusals: {EINVAL: {who: osd, name: osd_memory_target, value: much}}

df:
  answer: {pools: [{name: str, stats: {bytes_used: int}}]}

fs add_data_pool:
  arguments: {fs_name: str, pool: str}
fs dump:
  answer:
    default_fscid: int
    standbys: [{name: str, state: str}]
    filesystems:
      - id: int
        mdsmap:
          fs_name: str
          max_mds: int
          flags: int
          metadata_pool: int
          data_pools: [int]
          info: {"*": {name: str, rank: int, state: str}}
fs fail:
  arguments: {fs_name: str, yes_i_really_mean_it: bool}
  refusals: {EPERM: null}
fs ls:
  answer: [{name: str, metadata_pool: str, metadata_pool_id: int, data_pools: [str], data_pool_ids: [int]}]
fs new:
  arguments: {fs_name: str, metadata: str, data: str}
  refusals: {EINVAL: {fs_name: second, metadata: cephfs_metadata, data: cephfs_data}}
fs rm:
  arguments: {fs_name: str, yes_i_really_mean_it: bool}
fs set:
  arguments: {fs_name: str, var: str, val: str, yes_i_really_mean_it: bool}
  refusals: {EPERM: null}
fs status:
  arguments: {fs: str}
  answer: {clients: [{clients: int, fs: str}]}
  example: {fs: cephfs}

health:
  arguments: {detail: str}
  answer:
    status: str
    mutes: []
    checks: {"*": {severity: str, muted: bool, summary: {message: str, count: int}, detail: [{message: str}]}}
  example: {detail: detail}
log last:
  arguments: {num: int, level: str, channel: str}
  answer: [{message: str}]
  example: {num: 10, level: info, channel: audit}

mds metadata:
  answer: [{name: str, hostname: str, ceph_version: str}]
mds stat:
  answer:
    fsmap:
      standbys: [{name: str, rank: int, state: str, addr: str}]
      filesystems: [{mdsmap: {fs_name: str, info: {"*": {name: str, rank: int, state: str}}}}]
mgr dump:
  answer: {active_name: str, available: bool, standbys: [{name: str}]}
mgr metadata:
  answer: [{name: str, hostname: str, ceph_version: str, ceph_version_short: str, addr: str}]
mgr module disable:
  arguments: {module: str}
mgr module enable:
  arguments: {module: str, force: str}
mgr module ls:
  answer:
    always_on_modules: [str]
    enabled_modules: [str]
    disabled_modules: [{name: str, can_run: bool, error_string: str}]

mon dump:
  answer: {mons: [{name: str, public_addr: str}]}
mon metadata:
  answer: [{name: str, hostname: str, ceph_version: str}]
mon ok-to-stop:
  arguments: {ids: [str]}
  refusals: {EBUSY: {ids: [pve1, pve2]}}
mon remove:
  arguments: {name: str}

osd crush move:
  arguments: {name: str, args: [str]}
osd crush rm:
  arguments: {name: str}
  refusals: {ENOTEMPTY: {name: pve3}}
osd crush rm-device-class:
  arguments: {ids: [str]}
osd crush rule create-erasure:
  arguments: {name: str, profile: str}
osd crush rule create-replicated:
  arguments: {name: str, root: str, type: str, class: str}
  refusals: {EINVAL: {name: contract, root: default, type: host, class: tape}}
osd crush rule dump:
  answer: [{rule_id: int, rule_name: str, type: int, steps: [{op: str, item: int, item_name: str, num: int, type: str}]}]
osd crush rule ls:
  answer: [str]
osd crush rule rm:
  arguments: {name: str}
  refusals: {EBUSY: {name: replicated_rule}}
osd crush set-device-class:
  arguments: {class: str, ids: [str]}
  refusals: {EBUSY: {class: tape, ids: [osd.0]}}
osd df:
  answer: {nodes: [{id: int, kb: int, kb_used: int, kb_used_data: int}]}
osd dump:
  answer:
    epoch: int
    fsid: str
    flags: str
    full_ratio: float
    backfillfull_ratio: float
    nearfull_ratio: float
    require_osd_release: str
    crush_node_flags: {"*": [str]}
    osds: [{osd: int, uuid: str, up: int, in: int, up_from: int, state: [str], public_addr: str}]
    pools:
      - pool: int
        pool_name: str
        type: int
        size: int
        min_size: int
        crush_rule: int
        pg_num: int
        pg_num_target: int
        pg_autoscale_mode: str
        flags_names: str
        erasure_code_profile: str
        application_metadata: {"*": {"*": str}}
        options: {target_size_bytes: int, target_size_ratio: float, pg_num_min: int}
osd erasure-code-profile get:
  arguments: {name: str}
  answer: {"*": str}
  example: {name: default}
osd erasure-code-profile ls:
  answer: [str]
osd erasure-code-profile set:
  arguments: {name: str, profile: [str]}
osd lspools:
  answer: [{poolname: str}]
osd in:
  arguments: {ids: [str]}
osd metadata:
  answer: [{id: int, hostname: str, devices: str, device_ids: str, ceph_version: str, osd_objectstore: str}]
osd ok-to-stop:
  arguments: {ids: [str]}
  answer: {ok_to_stop: bool}
  example: {ids: ["0"]}
  refusals: {EBUSY: {ids: ["0", "1", "2", "3"]}}
osd pool application enable:
  arguments: {pool: str, app: str}
osd pool application get:
  arguments: {pool: str}
osd pool autoscale-status: {}
osd pool create:
  arguments: {pool: str, pg_num: int}
# Proxmox's API sends it
osd pool delete:
  arguments: {pool: str, pool2: str, yes_i_really_really_mean_it: bool}
  refusals:
    EBUSY: {pool: cephfs_data, pool2: cephfs_data, yes_i_really_really_mean_it: true}
    EPERM: {pool: archive-data}
osd pool get:
  arguments: {pool: str, var: str}
  answer:
    pool_id: int
    size: int
    min_size: int
    pg_num: int
    pg_autoscale_mode: str
    erasure_code_profile: str
    noscrub: bool
    hashpspool: bool
  example: {pool: archive-data, var: all}
osd pool ls:
  answer: [str]
osd pool set:
  arguments: {pool: str, var: str, val: str}
  refusals: {EINVAL: {pool: vms, var: min_size, val: "9"}}
osd purge-actual:
  arguments: {id: int, yes_i_really_mean_it: bool}
  refusals: {EBUSY: {id: 0, yes_i_really_mean_it: true}}
osd purge-new:
  arguments: {id: int, yes_i_really_mean_it: bool}
  refusals: {EBUSY: {id: 0, yes_i_really_mean_it: true}, EPERM: null}
osd require-osd-release:
  arguments: {release: str}
osd safe-to-destroy:
  arguments: {ids: [str]}
  answer: {safe_to_destroy: [int], active: [int], missing_stats: [int], stored_pgs: [int]}
  example: {ids: ["0", "99"]}
osd set:
  arguments: {key: str}
osd set-group:
  arguments: {flags: str, who: [str]}
osd set-backfillfull-ratio:
  arguments: {ratio: float}
osd set-full-ratio:
  arguments: {ratio: float}
osd set-nearfull-ratio:
  arguments: {ratio: float}
osd tree:
  answer: {nodes: [{id: int, name: str, type: str, children: [int], crush_weight: float, device_class: str}], stray: []}
osd unset:
  arguments: {key: str}
osd unset-group:
  arguments: {flags: str, who: [str]}

pg ls-by-osd:
  arguments: {osd: int}
  answer: {pg_stats: [{reported_epoch: int}]}
  example: {osd: 0}
pg stat:
  answer: {pg_ready: bool, pg_summary: {num_pgs: int, num_pg_by_state: [{name: str, num: int}]}}

quorum_status:
  answer:
    quorum_names: [str]
    quorum_leader_name: str
    monmap:
      fsid: str
      epoch: int
      mons: [{name: str, rank: int, public_addr: str, public_addrs: {addrvec: [{type: str, addr: str}]}}]
service dump:
  answer: {services: {}}
status:
  answer:
    mgrmap: {available: bool}
    pgmap: {num_pgs: int, pgs_by_state: [{state_name: str, count: int}]}
    servicemap: {services: {rgw: {daemons: {summary: str, "*": {addr: str, metadata: {"*": str}}}}}}
versions:
  answer: {overall: {"*": int}}
