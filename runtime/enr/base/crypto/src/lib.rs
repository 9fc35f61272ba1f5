//! The C interface of crypto.h.
//!
//! Safety: callers must follow the rules of crypto.h. Pointers must be valid for the given sizes.
mod digest;
mod https;
mod pake;
mod signatures;
mod tls;

/// Returns the bytes at `data`, which may be null if `size` is 0.
unsafe fn bytes<'a>(data: *const u8, size: usize) -> &'a [u8] {
    if size == 0 {
        &[]
    } else {
        std::slice::from_raw_parts(data, size)
    }
}
