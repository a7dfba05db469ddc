//! The certificates of SIP over TLS, read again when their files have changed.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde::Deserialize;
use tokio::net::TcpStream;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};
use trunkline_runtime::error_chain;
use trunkline_runtime::tls::FilesError;

use super::certificate::SipDomainVerifier;

/// The files are checked when a connection is made, and no more often than this.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Section `media.sip_tls`: SIP over TLS, for carriers and phones. The section `tls` is about the services of the cluster.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SipTlsConfig {
    /// The address to listen on, usually with port 5061. Without it, the node neither takes nor makes TLS connections for SIP.
    pub listen: Option<SocketAddr>,
    /// The file with the node's certificate, followed by the intermediate certificates, in PEM. It may be renewed at any time,
    /// as may the other files.
    pub certificate: PathBuf,
    /// The file with the certificate's private key, in PEM.
    pub key: PathBuf,
    /// The file with the authorities that vouch for carriers, in PEM. Empty for those that the system trusts.
    pub authorities: PathBuf,
}

impl SipTlsConfig {
    /// Checks that the files are named. [`Certificates::open`] reads them.
    pub fn check(&self) -> Result<(), String> {
        for (name, path) in [("certificate", &self.certificate), ("key", &self.key)] {
            if self.listen.is_some() && path.as_os_str().is_empty() {
                return Err(format!("{name}: expected a file, because media.sip_tls.listen is set"));
            }
            if self.listen.is_none() && !path.as_os_str().is_empty() {
                return Err(format!("{name}: is not used without media.sip_tls.listen"));
            }
        }
        Ok(())
    }
}

/// The current TLS configurations for clients and servers.
#[derive(Clone)]
struct Current {
    client: Arc<ClientConfig>,
    server: Arc<ServerConfig>,
}

/// The node's certificate, and the authorities that it trusts.
pub struct Certificates {
    config: SipTlsConfig,
    seen: Mutex<LoadedFiles>,
}

struct LoadedFiles {
    current: Current,
    contents: Contents,
    looked_at: Instant,
}

/// The certificate, its key, and the authorities. These are empty when the system's are used.
#[derive(PartialEq, Eq)]
struct Contents([Vec<u8>; 3]);

impl Certificates {
    /// # Errors
    /// When a file is missing or holds something else, or the key is not that of the certificate.
    pub fn open(config: &SipTlsConfig) -> Result<Self, FilesError> {
        let contents = Contents::read(config)?;
        let current = contents.parse(config)?;
        let seen = Mutex::new(LoadedFiles { current, contents, looked_at: Instant::now() });
        Ok(Self { config: config.clone(), seen })
    }

    /// The configuration from the current files, or the last valid one while they are invalid.
    fn current(&self) -> Current {
        let mut seen = self.seen.lock();
        if seen.looked_at.elapsed() >= LOOK_EVERY {
            seen.looked_at = Instant::now();
            match Contents::read(&self.config) {
                Ok(contents) if contents == seen.contents => {}
                read => match read.and_then(|contents| Ok((contents.parse(&self.config)?, contents))) {
                    Ok((current, contents)) => {
                        tracing::info!("SIP over TLS uses renewed certificates");
                        (seen.current, seen.contents) = (current, contents);
                    }
                    Err(error) => {
                        let error = error_chain(&error);
                        tracing::warn!(
                            error,
                            "could not renew the certificates for SIP; the old ones stay in use"
                        );
                    }
                },
            }
        }
        seen.current.clone()
    }

    pub async fn accept(&self, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        Ok(TlsAcceptor::from(self.current().server).accept(stream).await?.into())
    }

    /// Encrypts a connection to a peer, whose certificate must be for `name`.
    pub async fn connect(&self, name: &str, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        let name = ServerName::try_from(name.to_owned()).map_err(io::Error::other)?;
        Ok(TlsConnector::from(self.current().client).connect(name, stream).await?.into())
    }
}

impl Contents {
    fn read(config: &SipTlsConfig) -> Result<Self, FilesError> {
        let read = |path: &Path| {
            std::fs::read(path).map_err(|source| FilesError::Read { path: path.to_owned(), source })
        };
        let authorities = &config.authorities;
        let authorities = if authorities.as_os_str().is_empty() { Vec::new() } else { read(authorities)? };
        Ok(Self([read(&config.certificate)?, read(&config.key)?, authorities]))
    }

    fn parse(&self, config: &SipTlsConfig) -> Result<Current, FilesError> {
        let Self([certificate, key, authorities]) = self;
        let holds_no = |path: &Path, expected| FilesError::Pem { path: path.to_owned(), expected };
        let certificates = |text: &[u8], path: &Path| {
            let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text).collect();
            all.ok().filter(|all| !all.is_empty()).ok_or_else(|| holds_no(path, "certificate"))
        };
        let chain = certificates(certificate, &config.certificate)?;
        let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| holds_no(&config.key, "private key"))?;
        let mut roots = RootCertStore::empty();
        if authorities.is_empty() && config.authorities.as_os_str().is_empty() {
            // Certificates of the system that cannot be read are left out: a carrier that needs one is refused by name.
            roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        } else {
            roots.add_parsable_certificates(certificates(authorities, &config.authorities)?);
        }
        #[allow(
            deprecated,
            reason = "the other provider takes a C compiler minutes, for algorithms that SIP peers do not ask for"
        )]
        let provider = Arc::new(ring::default_provider());
        configs(provider, roots, chain, key).map_err(|reason| FilesError::Unfit {
            dir: config.certificate.clone(),
            reason: reason.to_string(),
        })
    }
}

fn configs(
    provider: Arc<CryptoProvider>,
    roots: RootCertStore,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<Current, tokio_rustls::rustls::Error> {
    let server = ServerConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(chain.clone(), key.clone_key())?;
    let verifier = SipDomainVerifier { roots, algorithms: provider.signature_verification_algorithms };
    // Some carriers know their customers by the certificate.
    let client = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_client_auth_cert(chain, key)?;
    Ok(Current { client: Arc::new(client), server: Arc::new(server) })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Opens the certificates with these contents of the files. `None` leaves a file out.
    fn open(certificate: Option<&str>, key: Option<&str>) -> String {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: &str, text: Option<&str>| {
            let path = dir.path().join(name);
            text.into_iter().for_each(|text| std::fs::write(&path, text).unwrap());
            path
        };
        let (certificate, key) = (path("node.crt", certificate), path("node.key", key));
        let config = SipTlsConfig { certificate, key, ..SipTlsConfig::default() };
        let Err(error) = Certificates::open(&config) else { panic!("opened") };
        error_chain(&error).replace(dir.path().to_str().unwrap(), "DIR")
    }

    #[test]
    fn an_error_names_the_file_and_the_cause() {
        let text = "no certificate";
        for (certificate, key, expected) in [
            (None, Some(text), "could not read DIR/node.crt: No such file or directory (os error 2)"),
            (Some(text), None, "could not read DIR/node.key: No such file or directory (os error 2)"),
            (Some(text), Some(text), "DIR/node.crt holds no certificate"),
        ] {
            assert_eq!(open(certificate, key), expected);
        }
    }
}
