//! Detached ML-DSA and SLH-DSA signatures.
use crate::bytes;
use aws_lc_rs::encoding::AsDer;
use aws_lc_rs::signature::{
    KeyPair, PqdsaKeyPair, UnparsedPublicKey, ML_DSA_44, ML_DSA_44_SIGNING,
};
use fips205::slh_dsa_sha2_128s as slh;
use fips205::traits::{KeyGen, SerDes, Signer, Verifier};
use rustls::pki_types::PrivateKeyDer;
use rustls::sign::CertifiedKey;
use std::sync::Arc;

pub const MLDSA_KEY: usize = 1312;
const MLDSA_SIGNATURE: usize = 2420;

/// An ML-DSA private key, in the forms that detached signatures and TLS need.
pub struct Key {
    pair: PqdsaKeyPair,
    pub for_tls: Arc<CertifiedKey>,
}

impl Key {
    fn from_seed(seed: &[u8]) -> Option<Key> {
        let pair = PqdsaKeyPair::from_seed(&ML_DSA_44_SIGNING, seed).ok()?;
        let private = PrivateKeyDer::Pkcs8(pair.to_pkcs8v1().ok()?.as_ref().to_vec().into());
        let signer = crate::tls::provider().key_provider.load_private_key(private).ok()?;
        let public = pair.public_key().as_der().ok()?.as_ref().to_vec();
        Some(Key { pair, for_tls: Arc::new(CertifiedKey::new(vec![public.into()], signer)) })
    }
}

#[no_mangle]
unsafe extern "C" fn crypto_mldsa_new(
    seed: &[u8; 32],
    public_key: &mut [u8; MLDSA_KEY],
) -> Option<Box<Key>> {
    let key = Key::from_seed(seed)?;
    public_key.copy_from_slice(key.pair.public_key().as_ref());
    Some(Box::new(key))
}

#[no_mangle]
extern "C" fn crypto_mldsa_free(_: Option<Box<Key>>) {}

#[no_mangle]
unsafe extern "C" fn crypto_mldsa_sign(
    key: &Key,
    message: *const u8,
    size: usize,
    signature: &mut [u8; MLDSA_SIGNATURE],
) -> bool {
    key.pair.sign(bytes(message, size), signature).is_ok()
}

#[no_mangle]
unsafe extern "C" fn crypto_mldsa_verify(
    public_key: &[u8; MLDSA_KEY],
    message: *const u8,
    size: usize,
    signature: &[u8; MLDSA_SIGNATURE],
) -> bool {
    UnparsedPublicKey::new(&ML_DSA_44, public_key).verify(bytes(message, size), signature).is_ok()
}

type SlhSeed = [[u8; slh::N]; 3];

fn slh_pair(seed: &SlhSeed) -> (slh::PublicKey, slh::PrivateKey) {
    slh::KG::keygen_from_seed(&seed[0], &seed[1], &seed[2])
}

#[no_mangle]
extern "C" fn crypto_slhdsa_public(seed: &SlhSeed, public_key: &mut [u8; slh::PK_LEN]) {
    *public_key = slh_pair(seed).0.into_bytes();
}

#[no_mangle]
unsafe extern "C" fn crypto_slhdsa_sign(
    seed: &SlhSeed,
    message: *const u8,
    size: usize,
    signature: &mut [u8; slh::SIG_LEN],
) -> bool {
    slh_pair(seed).1.try_sign(bytes(message, size), b"", true).map(|made| *signature = made).is_ok()
}

#[no_mangle]
unsafe extern "C" fn crypto_slhdsa_verify(
    public_key: &[u8; slh::PK_LEN],
    message: *const u8,
    size: usize,
    signature: &[u8; slh::SIG_LEN],
) -> bool {
    slh::PublicKey::try_from_bytes(*public_key)
        .is_ok_and(|key| key.verify(bytes(message, size), signature, b""))
}
