//! Links the C interfaces of both engines, consensus.h and crypto.h, into one static library.
extern crate consensus;
extern crate crypto;
