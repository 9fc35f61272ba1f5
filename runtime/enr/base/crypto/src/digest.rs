//! SHA-256 with the processor's vector or SHA instructions.
use crate::bytes;
use aws_lc_rs::digest::{Context, SHA256};

#[no_mangle]
extern "C" fn crypto_sha256_new() -> Box<Context> {
    Box::new(Context::new(&SHA256))
}

#[no_mangle]
unsafe extern "C" fn crypto_sha256_add(context: &mut Context, data: *const u8, size: usize) {
    context.update(bytes(data, size));
}

#[no_mangle]
extern "C" fn crypto_sha256_finish(context: Box<Context>, hash: &mut [u8; 32]) {
    hash.copy_from_slice(context.finish().as_ref());
}
