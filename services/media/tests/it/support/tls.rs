//! Certificates, and the other side of a node's TLS connections.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};
use trunkline_media::SipTlsConfig;

use super::ua::Ua;

/// An authority, and certificates that it made.
pub struct Files(PathBuf);

impl Files {
    /// Makes a certificate with this name for each list of hosts.
    pub fn make(dir: &Path, certificates: &[(&str, &[&str])]) -> Self {
        let files = Self(dir.join("tls"));
        certificates.iter().for_each(|(name, hosts)| files.renew(name, hosts));
        files
    }

    /// Makes one certificate, instead of the one before.
    pub fn renew(&self, name: &str, hosts: &[&str]) {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/certificates");
        let made = Command::new(script).arg(&self.0).arg(name).args(hosts).output().unwrap();
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    }

    /// Has the authority sign the key of the certificate `name` again, with this Common Name and these alternative names.
    pub fn reissue(&self, name: &str, common_name: &str, alternative_names: &str) {
        let dir = self.0.join(name);
        let names = if alternative_names.is_empty() {
            String::new()
        } else {
            format!("subjectAltName={alternative_names}")
        };
        std::fs::write(dir.join("extensions"), format!("basicConstraints=CA:FALSE\n{names}\n")).unwrap();
        for words in [
            format!("req -new -key tls.key -subj /O=Carrier/CN={common_name} -out request"),
            "x509 -req -in request -CA ../ca.crt -CAkey ../ca.key -set_serial 7 -extfile extensions -out tls.crt".to_owned(),
        ] {
            let made = Command::new("openssl").args(words.split(' ')).current_dir(&dir).output().unwrap();
            assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        }
    }

    /// The settings of a node with the certificate of this name.
    pub fn config(&self, name: &str) -> SipTlsConfig {
        SipTlsConfig {
            listen: Some("127.0.0.1:0".parse().unwrap()),
            certificate: self.0.join(name).join("tls.crt"),
            key: self.0.join(name).join("tls.key"),
            authorities: self.0.join("ca.crt"),
        }
    }

    /// Connects to a server whose certificate is for its address.
    pub async fn connect(&self, peer: SocketAddr) -> TlsStream<TcpStream> {
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(self.0.join("ca.crt")).unwrap()).unwrap();
        let config = ClientConfig::builder_with_provider(provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let name = ServerName::from(peer.ip());
        let stream = TcpStream::connect(peer).await.unwrap();
        TlsConnector::from(Arc::new(config)).connect(name, stream).await.unwrap().into()
    }

    /// A phone on a connection to a node whose certificate is for this address.
    pub async fn phone(&self, node: SocketAddr) -> Ua {
        let stream = self.connect(node).await;
        let address = stream.get_ref().0.local_addr().unwrap();
        Ua::on_stream(stream, node, address)
    }

    /// A carrier on the next connection that a node makes to it. `None` when the node rejects its certificate.
    pub async fn carrier(&self, listener: &TcpListener, name: &str) -> Option<Ua> {
        let (stream, node) = listener.accept().await.unwrap();
        let stream = TlsAcceptor::from(Arc::new(self.server(name))).accept(stream).await.ok()?;
        Some(Ua::on_stream(stream, node, listener.local_addr().unwrap()))
    }

    fn server(&self, name: &str) -> ServerConfig {
        let dir = self.0.join(name);
        let chain = vec![CertificateDer::from_pem_file(dir.join("tls.crt")).unwrap()];
        let key = PrivateKeyDer::from_pem_file(dir.join("tls.key")).unwrap();
        ServerConfig::builder_with_provider(provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(chain, key)
            .unwrap()
    }
}

#[allow(deprecated, reason = "the node uses the same provider")]
fn provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}
