crypto_sources = runtime/enr/base/crypto/Cargo.toml runtime/enr/base/crypto/src/lib.rs \
    runtime/enr/base/crypto/src/digest.rs runtime/enr/base/crypto/src/signatures.rs \
    runtime/enr/base/crypto/src/https.rs runtime/enr/base/crypto/src/pake.rs runtime/enr/base/crypto/src/tls.rs
if NODE
libnode_a_SOURCES += runtime/enr/base/crypto/keys.c runtime/enr/base/crypto/keys.h
endif
