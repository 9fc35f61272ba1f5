consensus_sources = runtime/enr/consensus/Cargo.toml \
    runtime/enr/consensus/src/change.rs runtime/enr/consensus/src/codec.rs \
    runtime/enr/consensus/src/journal.rs runtime/enr/consensus/src/lib.rs \
    runtime/enr/consensus/src/member.rs runtime/enr/consensus/src/read.rs \
    runtime/enr/consensus/src/restart.rs runtime/enr/consensus/src/slow_disk.rs \
    runtime/enr/consensus/src/store.rs
