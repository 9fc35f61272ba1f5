crypto_sources = runtime/enr/crypto/Cargo.toml runtime/enr/crypto/src/lib.rs \
    runtime/enr/crypto/src/digest.rs runtime/enr/crypto/src/signatures.rs \
    runtime/enr/crypto/src/tls.rs
if NODE
libnode_a_SOURCES += runtime/enr/crypto/keys.c runtime/enr/crypto/keys.h
endif
