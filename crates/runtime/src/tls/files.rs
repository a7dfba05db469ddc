//! The files with the certificates, read again when they have changed.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig};

/// The files are checked when a connection is made, and no more often than this.
const LOOK_EVERY: Duration = Duration::from_secs(1);
const PROTOCOL: &[u8] = b"h2";

#[derive(Debug, thiserror::Error)]
pub enum FilesError {
    #[error("could not read {}", path.display())]
    Read {
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error("{} holds no {expected}", path.display())]
    Pem { path: PathBuf, expected: &'static str },
    /// The key is not that of the certificate, or an authority is unusable.
    #[error("could not use the certificates in {}: {reason}", dir.display())]
    Unfit { dir: PathBuf, reason: String },
}

#[derive(Clone)]
pub struct Current {
    pub client: Arc<ClientConfig>,
    pub server: Arc<ServerConfig>,
}

pub struct Files {
    dir: PathBuf,
    seen: Mutex<LoadedFiles>,
}

struct LoadedFiles {
    current: Current,
    contents: Contents,
    looked_at: Instant,
}

/// Certificate, key and authorities.
#[derive(PartialEq, Eq)]
struct Contents([Vec<u8>; 3]);

impl Files {
    pub fn open(dir: &Path) -> Result<Self, FilesError> {
        let contents = Contents::read(dir)?;
        let current = contents.parse(dir)?;
        let seen = Mutex::new(LoadedFiles { current, contents, looked_at: Instant::now() });
        Ok(Self { dir: dir.to_owned(), seen })
    }

    /// The present content of the files; the previous one while they are being changed.
    pub fn current(&self) -> Current {
        let mut seen = self.seen.lock();
        if seen.looked_at.elapsed() >= LOOK_EVERY {
            seen.looked_at = Instant::now();
            match Contents::read(&self.dir) {
                Ok(contents) if contents == seen.contents => {}
                read => match read.and_then(|contents| Ok((contents.parse(&self.dir)?, contents))) {
                    Ok((current, contents)) => {
                        tracing::info!(dir = %self.dir.display(), "uses renewed certificates");
                        (seen.current, seen.contents) = (current, contents);
                    }
                    Err(error) => {
                        let error = crate::error_chain(&error);
                        tracing::warn!(error, "could not renew the certificates; the old ones stay in use");
                    }
                },
            }
        }
        seen.current.clone()
    }
}

impl Contents {
    fn read(dir: &Path) -> Result<Self, FilesError> {
        let read = |name: &str| {
            let path = dir.join(name);
            std::fs::read(&path).map_err(|source| FilesError::Read { path, source })
        };
        Ok(Self([read("tls.crt")?, read("tls.key")?, read("ca.crt")?]))
    }

    fn parse(&self, dir: &Path) -> Result<Current, FilesError> {
        let Self([certificate, key, authorities]) = self;
        let holds_no = |name: &str, expected| FilesError::Pem { path: dir.join(name), expected };
        let certificates = |text: &[u8], name: &str| {
            let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text).collect();
            all.ok().filter(|all| !all.is_empty()).ok_or_else(|| holds_no(name, "certificate"))
        };
        let chain = certificates(certificate, "tls.crt")?;
        let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| holds_no("tls.key", "private key"))?;
        let unfit = |reason: String| FilesError::Unfit { dir: dir.to_owned(), reason };
        let mut roots = RootCertStore::empty();
        for authority in certificates(authorities, "ca.crt")? {
            roots.add(authority).map_err(|error| unfit(error.to_string()))?;
        }
        #[allow(
            deprecated,
            reason = "the other provider takes a C compiler minutes, for algorithms that are not needed here"
        )]
        let provider = Arc::new(ring::default_provider());
        configs(provider, Arc::new(roots), chain, key).map_err(|error| unfit(error.to_string()))
    }
}

fn configs(
    provider: Arc<CryptoProvider>,
    roots: Arc<RootCertStore>,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<Current, Box<dyn std::error::Error>> {
    // A user with a key and no certificate may connect too; `guard` decides what is allowed.
    let verifier = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone())
        .allow_unauthenticated()
        .build()?;
    let mut server = ServerConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()?
        .with_client_cert_verifier(verifier)
        .with_single_cert(chain.clone(), key.clone_key())?;
    let mut client = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_client_auth_cert(chain, key)?;
    server.alpn_protocols = vec![PROTOCOL.to_vec()];
    client.alpn_protocols = vec![PROTOCOL.to_vec()];
    Ok(Current { client: Arc::new(client), server: Arc::new(server) })
}

/// The names in a certificate, filtered and mapped by `known`.
pub fn names<T>(certificate: &[u8], known: impl Fn(&str) -> Option<T>) -> Vec<T> {
    let certificate = CertificateDer::from(certificate);
    match webpki::EndEntityCert::try_from(&certificate) {
        Ok(certificate) => certificate.valid_dns_names().filter_map(known).collect(),
        Err(_) => Vec::new(),
    }
}
