consensus_sources = runtime/enr/base/consensus/Cargo.toml \
    runtime/enr/base/consensus/src/change.rs runtime/enr/base/consensus/src/codec.rs \
    runtime/enr/base/consensus/src/journal.rs runtime/enr/base/consensus/src/lib.rs \
    runtime/enr/base/consensus/src/member.rs runtime/enr/base/consensus/src/read.rs \
    runtime/enr/base/consensus/src/restart.rs runtime/enr/base/consensus/src/slow_disk.rs \
    runtime/enr/base/consensus/src/store.rs
