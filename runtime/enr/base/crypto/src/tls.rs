//! TLS connections that read and write memory instead of sockets.
use crate::bytes;
use crate::signatures::{Key, MLDSA_KEY};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{AlwaysResolvesClientRawPublicKeys, Resumption};
use rustls::crypto::{aws_lc_rs, verify_tls13_signature_with_raw_key, CryptoProvider};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::AlwaysResolvesServerRawPublicKeys;
use rustls::{CertificateError, ClientConfig, ClientConnection, Connection, DigitallySignedStruct};
use rustls::{DistinguishedName, Error, ServerConfig, ServerConnection, SignatureScheme};
use std::ffi::{c_char, c_void, CStr, CString};
use std::io::{ErrorKind, Read, Write};
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::sync::Arc;

/// The DER encoding of an ML-DSA-44 SubjectPublicKeyInfo, up to the key (RFC 9881, section 4).
const KEY_PREFIX: &[u8] = &[
    0x30, 0x82, 0x05, 0x32, 0x30, 0x0b, 0x06, 0x09, 0x60, 0x86, 0x48, 0x01, 0x65, 0x03, 0x04, 0x03,
    0x11, 0x03, 0x82, 0x05, 0x21, 0x00,
];

/// Offers only the hybrid group, so that a peer cannot negotiate a classical key exchange.
pub fn provider() -> Arc<CryptoProvider> {
    let kx_groups = vec![aws_lc_rs::kx_group::X25519MLKEM768];
    Arc::new(CryptoProvider { kx_groups, ..aws_lc_rs::default_provider() })
}

type Accepts = unsafe extern "C" fn(*mut c_void, *const u8) -> bool;

#[repr(C)]
struct Options<'a> {
    key: &'a Key,
    is_server: bool,
    protocols: *const c_char,
    accepts: Accepts,
    user: *mut c_void,
}

/// Asks the C callback whether the peer's key is acceptable.
#[derive(Debug)]
struct Verifier {
    accepts: Accepts,
    user: *mut c_void,
}

// rustls requires these traits. It calls the verifier only from the thread that uses the connection.
unsafe impl Send for Verifier {}
unsafe impl Sync for Verifier {}

impl Verifier {
    fn check(&self, encoded: &CertificateDer) -> Result<(), Error> {
        let key = encoded.strip_prefix(KEY_PREFIX).filter(|key| key.len() == MLDSA_KEY);
        match key {
            Some(key) if unsafe { (self.accepts)(self.user, key.as_ptr()) } => Ok(()),
            Some(_) => Err(CertificateError::UnknownIssuer.into()),
            None => Err(CertificateError::BadEncoding.into()),
        }
    }
}

/// The methods that the verifier traits of clients and servers have in common.
macro_rules! handshake_signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            _: &[u8],
            _: &CertificateDer,
            _: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(Error::DecryptError)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            key: &CertificateDer,
            signed: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = provider().signature_verification_algorithms;
            verify_tls13_signature_with_raw_key(message, &key.as_ref().into(), signed, &algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            vec![SignatureScheme::ML_DSA_44]
        }

        fn requires_raw_public_keys(&self) -> bool {
            true
        }
    };
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        key: &CertificateDer,
        _: &[CertificateDer],
        _: &ServerName,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.check(key).map(|()| ServerCertVerified::assertion())
    }

    handshake_signatures!();
}

impl ClientCertVerifier for Verifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        key: &CertificateDer,
        _: &[CertificateDer],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.check(key).map(|()| ClientCertVerified::assertion())
    }

    handshake_signatures!();
}

fn connect(options: &Options, protocols: Vec<Vec<u8>>) -> Result<Connection, Error> {
    let verifier = Arc::new(Verifier { accepts: options.accepts, user: options.user });
    let (key, versions) = (options.key.for_tls.clone(), [&rustls::version::TLS13]);
    if options.is_server {
        let mut config = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(&versions)?
            .with_client_cert_verifier(verifier)
            .with_cert_resolver(Arc::new(AlwaysResolvesServerRawPublicKeys::new(key)));
        config.alpn_protocols = protocols;
        config.send_tls13_tickets = 0;
        return Ok(ServerConnection::new(Arc::new(config))?.into());
    }
    let mut config = ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&versions)?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_client_cert_resolver(Arc::new(AlwaysResolvesClientRawPublicKeys::new(key)));
    config.alpn_protocols = protocols;
    config.resumption = Resumption::disabled();
    // An IP address as the server's name omits the SNI extension, which would be plaintext.
    let name = std::net::IpAddr::from([0, 0, 0, 0]).into();
    Ok(ClientConnection::new(Arc::new(config), name)?.into())
}

pub struct Tls {
    connection: Connection,
    needs_protocol: bool,
    /// Plaintext that the caller has not fetched yet.
    received: Vec<u8>,
    /// The buffers that `crypto_tls_input` and `crypto_tls_output` have last returned.
    input: Vec<u8>,
    output: Vec<u8>,
    /// Empty until the connection fails.
    error: CString,
}

impl Tls {
    pub fn new(mut connection: Connection, needs_protocol: bool) -> Box<Tls> {
        connection.set_buffer_limit(None);
        let (received, input, output, error) = Default::default();
        Box::new(Tls { connection, needs_protocol, received, input, output, error })
    }

    fn lacks_protocol(&self) -> bool {
        self.needs_protocol && self.connection.alpn_protocol().is_none()
    }

    fn receive(&mut self, mut data: &[u8]) -> Result<(), String> {
        while !data.is_empty() {
            let read = self.connection.read_tls(&mut data).map_err(|e| e.to_string())?;
            self.connection.process_new_packets().map_err(|e| e.to_string())?;
            // rustls rejects a client whose protocols do not match, but not one that offers none.
            if !self.connection.is_handshaking() && self.lacks_protocol() {
                return Err("the peer has not negotiated a protocol".into());
            }
            match self.connection.reader().read_to_end(&mut self.received) {
                Err(e) if e.kind() == ErrorKind::WouldBlock && read > 0 => {}
                _ => return Err("the peer has closed the connection".into()),
            }
        }
        Ok(())
    }

    /// Runs an operation unless the connection has failed. A panic must not unwind into C.
    fn attempt(&mut self, operation: impl FnOnce(&mut Tls) -> Result<(), String>) -> bool {
        if self.error.is_empty() {
            let result = catch_unwind(AssertUnwindSafe(|| operation(self)));
            if let Err(why) = result.unwrap_or_else(|_| Err("internal error".into())) {
                self.error = CString::new(why).unwrap_or_else(|_| c"invalid data".into());
            }
        }
        self.error.is_empty()
    }
}

#[no_mangle]
unsafe extern "C" fn crypto_tls_new(options: &Options) -> Option<Box<Tls>> {
    let names = CStr::from_ptr(options.protocols).to_bytes().split(|&byte| byte == b' ');
    Some(Tls::new(connect(options, names.map(<[u8]>::to_vec).collect()).ok()?, true))
}

#[no_mangle]
extern "C" fn crypto_tls_free(_: Option<Box<Tls>>) {}

#[no_mangle]
unsafe extern "C" fn crypto_tls_receive(tls: &mut Tls, data: *const u8, size: usize) -> bool {
    tls.attempt(|tls| tls.receive(bytes(data, size)))
}

#[no_mangle]
unsafe extern "C" fn crypto_tls_send(tls: &mut Tls, data: *const u8, size: usize) -> bool {
    tls.attempt(|tls| {
        tls.connection.writer().write_all(bytes(data, size)).map_err(|e| e.to_string())
    })
}

#[no_mangle]
extern "C" fn crypto_tls_close(tls: &mut Tls) {
    tls.connection.send_close_notify();
}

#[no_mangle]
extern "C" fn crypto_tls_output(tls: &mut Tls, size: &mut usize) -> *const u8 {
    tls.output = Vec::new();
    while tls.connection.wants_write() && tls.connection.write_tls(&mut tls.output).is_ok() {}
    *size = tls.output.len();
    tls.output.as_ptr()
}

#[no_mangle]
extern "C" fn crypto_tls_input(tls: &mut Tls, size: &mut usize) -> *const u8 {
    tls.input = std::mem::take(&mut tls.received);
    *size = tls.input.len();
    tls.input.as_ptr()
}

#[no_mangle]
extern "C" fn crypto_tls_is_established(tls: &Tls) -> bool {
    !tls.connection.is_handshaking() && !tls.lacks_protocol()
}

#[no_mangle]
extern "C" fn crypto_tls_protocol(tls: &Tls, size: &mut usize) -> *const u8 {
    let name = tls.connection.alpn_protocol().unwrap_or_default();
    *size = name.len();
    name.as_ptr()
}

#[no_mangle]
unsafe extern "C" fn crypto_tls_export(
    tls: &Tls,
    label: *const c_char,
    secret: *mut u8,
    size: usize,
) -> bool {
    let (secret, label) = (std::slice::from_raw_parts_mut(secret, size), CStr::from_ptr(label));
    crypto_tls_is_established(tls)
        && tls.connection.export_keying_material(secret, label.to_bytes(), None).is_ok()
}

#[no_mangle]
extern "C" fn crypto_tls_error(tls: &Tls) -> *const c_char {
    tls.error.as_ptr()
}
