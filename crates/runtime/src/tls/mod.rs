//! Mutual TLS between the processes of a cluster.
//!
//! Each service has a name of its own: `media.trunkline.internal`. Its certificate has that name, whatever the address of the
//! process. A client asks for the name of the service that it wants, and a server reads from the client's certificate which
//! service calls. The host's table of callers says what that service may ask. The files may be renewed while the process runs.

mod connection;
pub mod der;
pub mod expiry;
mod files;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use http::Uri;
use hyper_util::rt::TokioIo;
use serde::Deserialize;
use tokio::net::TcpStream;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::{TlsAcceptor, TlsConnector};

pub use connection::{ConnectionInfo, TlsConnection, incoming};
pub use files::FilesError;

use files::Files;

/// The identity of this process, if it has one.
static OF_PROCESS: OnceLock<Tls> = OnceLock::new();

/// Section `tls`: encryption between the services, with a certificate for each of them.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TlsConfig {
    /// The folder with `tls.crt`, `tls.key` and `ca.crt`, as in a Secret of Kubernetes. They may be renewed at any time. Empty: services talk
    /// to each other without encryption.
    pub files: PathBuf,
    /// What the names of services end with: the certificate of media is for `media.<domain>`.
    pub domain: String,
    /// What this process does about others that have no certificates yet: `offer`, `prefer` or `require`.
    pub mode: Mode,
}

/// The stage of a cluster's migration to TLS. A running cluster goes through all three, one restart each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// Accepts TLS and plaintext; connects in plaintext.
    Offer,
    /// Accepts TLS and plaintext; connects with TLS.
    Prefer,
    /// Accepts and connects with TLS only, except on this machine.
    #[default]
    Require,
}

impl Default for TlsConfig {
    fn default() -> Self {
        Self { files: PathBuf::new(), domain: "trunkline.internal".to_owned(), mode: Mode::default() }
    }
}

impl TlsConfig {
    pub fn check(&self) -> Result<(), String> {
        let valid = Identity::ALL.iter().all(|identity| identity.server_name(&self.domain).is_some());
        match valid && !self.domain.contains('*') {
            true => Ok(()),
            false => Err("domain: expected a name, as trunkline.internal".to_owned()),
        }
    }
}

/// A service, as its certificate names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Identity {
    AgentState,
    Billing,
    Channels,
    Dialler,
    Directory,
    Gateway,
    Media,
    Quality,
    Reporting,
    Routing,
    Workforce,
}

impl Identity {
    pub const ALL: [Self; 11] = [
        Self::AgentState,
        Self::Billing,
        Self::Channels,
        Self::Dialler,
        Self::Directory,
        Self::Gateway,
        Self::Media,
        Self::Quality,
        Self::Reporting,
        Self::Routing,
        Self::Workforce,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::AgentState => "agent-state",
            Self::Billing => "billing",
            Self::Channels => "channels",
            Self::Dialler => "dialler",
            Self::Directory => "directory",
            Self::Gateway => "gateway",
            Self::Media => "media",
            Self::Quality => "quality",
            Self::Reporting => "reporting",
            Self::Routing => "routing",
            Self::Workforce => "workforce",
        }
    }

    fn server_name(self, domain: &str) -> Option<ServerName<'static>> {
        match ServerName::try_from(format!("{}.{domain}", self.name())) {
            Ok(name @ ServerName::DnsName(_)) => Some(name),
            _ => None,
        }
    }
}

/// The certificate of this process, and those that it trusts. Cheap to clone.
#[derive(Clone)]
pub struct Tls(Arc<TlsInner>);

struct TlsInner {
    config: TlsConfig,
    files: Files,
}

#[derive(Debug, thiserror::Error)]
enum ConnectError {
    #[error("could not connect to {address}")]
    Tcp {
        address: String,
        #[source]
        source: std::io::Error,
    },
    #[error("{address} is not {service} of this cluster")]
    Tls {
        address: String,
        service: &'static str,
        #[source]
        source: std::io::Error,
    },
    #[error("`{0}` is no domain")]
    Domain(String),
}

impl Tls {
    pub fn open(config: &TlsConfig) -> Result<Self, FilesError> {
        let files = Files::open(&config.files)?;
        Ok(Self(Arc::new(TlsInner { config: config.clone(), files })))
    }

    /// Makes this the identity of the whole process: clients and servers created afterwards use it. Only the first call has an
    /// effect.
    pub fn install(self) {
        let _ = OF_PROCESS.set(self);
    }

    /// The identity of this process; `None` when it talks without encryption.
    pub fn of_process() -> Option<&'static Self> {
        OF_PROCESS.get()
    }

    pub fn mode(&self) -> Mode {
        self.0.config.mode
    }

    /// Connects to a service at `host:port`.
    async fn connect(self, service: Identity, uri: Uri) -> Result<TokioIo<TlsConnection>, ConnectError> {
        let address = uri.authority().map(ToString::to_string).unwrap_or_default();
        let tcp = TcpStream::connect(&address).await.and_then(|tcp| tcp.set_nodelay(true).map(|()| tcp));
        let tcp = tcp.map_err(|source| ConnectError::Tcp { address: address.clone(), source })?;
        let domain = &self.0.config.domain;
        let name = service.server_name(domain).ok_or_else(|| ConnectError::Domain(domain.clone()))?;
        let secured = TlsConnector::from(self.0.files.current().client).connect(name, tcp).await;
        let service = service.name();
        let secured = secured.map_err(|source| ConnectError::Tls { address, service, source })?;
        Ok(TokioIo::new(TlsConnection::Secured(Box::new(secured.into()), Arc::default())))
    }

    pub(crate) fn connector(
        self,
        service: Identity,
    ) -> impl tower::Service<
        Uri,
        Response = TokioIo<TlsConnection>,
        Error = impl std::error::Error + Send + Sync + 'static,
        Future = impl Future + Send,
    > + Send
    + 'static {
        tower::service_fn(move |uri: Uri| self.clone().connect(service, uri))
    }

    fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(self.0.files.current().server)
    }

    fn identities(&self, certificate: &[u8]) -> Vec<Identity> {
        files::names(certificate, |name| {
            let service = name.strip_suffix(self.0.config.domain.as_str())?.strip_suffix('.')?;
            Identity::ALL.into_iter().find(|identity| identity.name() == service)
        })
    }
}
