//! SPAKE2 over Ed25519.
use crate::bytes;
use spake2::{Ed25519Group, Identity, Password, Spake2};

type Pake = Spake2<Ed25519Group>;
const MESSAGE: usize = 33;
const KEY: usize = 32;

#[no_mangle]
unsafe extern "C" fn crypto_pake_start(
    is_client: bool,
    password: *const u8,
    password_size: usize,
    binding: *const [u8; KEY],
    message: *mut [u8; MESSAGE],
) -> *mut Pake {
    let start = if is_client { Pake::start_a } else { Pake::start_b };
    let identity = Identity::new(&*binding);
    let (state, own) = start(&Password::new(bytes(password, password_size)), &identity, &identity);
    (*message).copy_from_slice(&own);
    Box::into_raw(Box::new(state))
}

#[no_mangle]
unsafe extern "C" fn crypto_pake_finish(
    pake: *mut Pake,
    message: *const [u8; MESSAGE],
    key: *mut [u8; KEY],
) -> bool {
    let state = Box::from_raw(pake);
    !message.is_null()
        && state.finish(&*message).map(|shared| (*key).copy_from_slice(&shared)).is_ok()
}
