//! The server's side of TLS for web clients, with an X.509 certificate.
use crate::tls::Tls;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{pem::PemObject, CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection};
use std::ffi::{c_char, CStr};
use std::sync::Arc;

pub struct Https(Arc<ServerConfig>);

#[no_mangle]
unsafe extern "C" fn crypto_https_new(
    chain: *const c_char,
    key: *const c_char,
) -> Option<Box<Https>> {
    let chain = CertificateDer::pem_slice_iter(CStr::from_ptr(chain).to_bytes());
    let key = PrivateKeyDer::from_pem_slice(CStr::from_ptr(key).to_bytes()).ok()?;
    let config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .ok()?
        .with_no_client_auth()
        .with_single_cert(chain.collect::<Result<_, _>>().ok()?, key)
        .ok()?;
    Some(Box::new(Https(Arc::new(config))))
}

#[no_mangle]
extern "C" fn crypto_https_free(_: Option<Box<Https>>) {}

#[no_mangle]
extern "C" fn crypto_https_accept(https: &Https) -> Option<Box<Tls>> {
    Some(Tls::new(ServerConnection::new(https.0.clone()).ok()?.into(), false))
}
