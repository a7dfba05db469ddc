//! Which hosts a flow may call, and with which token. A URL comes from the configuration document, which could thus make this node
//! call any host near it (SSRF): addresses that are not public must be allowed by a setting of the node.

use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use http::{HeaderValue, Uri};
use trunkline_https::HttpClient;
use trunkline_runtime::network::{Network, is_public};

pub(crate) struct CompanyHosts {
    client: OnceLock<Result<HttpClient, String>>,
    /// For a confidential request without TLS. It connects only to the allowed networks.
    cleartext_client: OnceLock<Result<HttpClient, String>>,
    allowed: Arc<[Network]>,
    token_dir: PathBuf,
}

pub(super) struct HostToken {
    pub secret: String,
    /// The value of `Authorization`.
    pub bearer: HeaderValue,
}

impl CompanyHosts {
    /// `allowed` are networks without public addresses that may be called.
    pub fn new(allowed: Vec<Network>, token_dir: PathBuf) -> Self {
        Self {
            client: OnceLock::new(),
            cleartext_client: OnceLock::new(),
            allowed: allowed.into(),
            token_dir,
        }
    }

    /// The client for a URL. `confidential` when the request carries a token or audio.
    pub(super) fn client(&self, uri: &Uri, confidential: bool) -> Result<&HttpClient, String> {
        let cleartext = confidential && uri.scheme_str() != Some("https");
        let client = if cleartext { &self.cleartext_client } else { &self.client }.get_or_init(|| {
            let allowed = Arc::clone(&self.allowed);
            HttpClient::restricted(move |ip| may_connect(&allowed, ip, cleartext))
                .map_err(|error| error.to_string())
        });
        Ok(client.as_ref()?)
    }

    /// A company's own token for the URL's host, or else the token that all companies use there.
    pub(super) async fn token(&self, company_id: &str, uri: &Uri) -> Result<Option<HostToken>, String> {
        let host = uri.host().unwrap_or_default();
        // A host must not name another company's file.
        let unsafe_name = host.contains(['/', '\\']) || host.starts_with('.') || host.starts_with("cmp_");
        if self.token_dir.as_os_str().is_empty() || unsafe_name {
            return Ok(None);
        }
        let read = match tokio::fs::read_to_string(self.token_dir.join(format!("{company_id}.{host}"))).await
        {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                tokio::fs::read_to_string(self.token_dir.join(host)).await
            }
            own => own,
        };
        match read {
            Ok(token) => {
                let mut bearer = HeaderValue::try_from(format!("Bearer {}", token.trim()))
                    .map_err(|_| format!("the token file of {host} holds no valid token"))?;
                bearer.set_sensitive(true);
                Ok(Some(HostToken { secret: token.trim().to_owned(), bearer }))
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(format!("could not read the token file of {host}: {error}")),
        }
    }
}

fn may_connect(allowed: &[Network], ip: IpAddr, cleartext: bool) -> io::Result<()> {
    trunkline_runtime::rehearsal::check()?;
    let reason = match is_public(ip) {
        _ if allowed.iter().any(|network| network.contains(ip)) => return Ok(()),
        true if !cleartext => return Ok(()),
        true => format!("{ip} is a public address, and a token or audio is sent there only over TLS"),
        false => format!("{ip} is no public address, and media.lookup_networks does not name it"),
    };
    Err(io::Error::new(io::ErrorKind::PermissionDenied, reason))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_goes_without_tls_only_to_the_allowed_networks() {
        let allowed = [Network::parse("10.0.0.0/8").unwrap()];
        let connects = |ip: &str, cleartext| may_connect(&allowed, ip.parse().unwrap(), cleartext).is_ok();
        assert!(connects("10.0.0.1", true) && connects("8.8.8.8", false) && !connects("8.8.8.8", true));
    }
}
