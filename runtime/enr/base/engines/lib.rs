//! Links the C interfaces consensus.h, crypto.h and mdns.h into one static library.
extern crate consensus;
extern crate crypto;
extern crate mdns;
