//! Prints the link with which the first administrator sets an empty cluster up.

use std::io::Write as _;
use std::net::SocketAddr;

use tokio::sync::watch;
use trunkline_runtime::telemetry::LogFormat;

use crate::settings::Config;

/// Prints the link at each offer, and never returns. It goes around the log filter, which must not hide the only way in.
pub(super) async fn print(
    path: &str,
    mut offers: watch::Receiver<()>,
    config: &Config,
    http: Option<SocketAddr>,
) {
    let portal = portal_address(&config.gateway.public_address, http);
    let what = if portal.is_empty() { "this path at the portal's address" } else { "this link" };
    let message = format!("The cluster is empty. To become its first administrator, open {what}");
    let link = format!("{portal}{path}");
    let line = match config.telemetry.log_format {
        LogFormat::Text => format!("{message}: {link}\n"),
        LogFormat::Json => {
            format!("{}\n", serde_json::json!({ "level": "INFO", "message": message, "link": link }))
        }
    };
    while config.gateway.passwords && offers.changed().await.is_ok() {
        // A closed standard error must not end the process.
        let _ = std::io::stderr().write_all(line.as_bytes());
    }
    std::future::pending().await
}

/// Empty when this process cannot know it.
fn portal_address(public_address: &str, http: Option<SocketAddr>) -> String {
    match http {
        _ if !public_address.is_empty() => public_address.trim_end_matches('/').to_owned(),
        Some(address) if address.ip().is_unspecified() => format!("http://localhost:{}", address.port()),
        Some(address) => format!("http://{address}"),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_link_has_an_address_that_a_browser_can_open() {
        for (public_address, http, expected) in [
            ("https://portal.example/", "127.0.0.1:7400", "https://portal.example"),
            ("", "0.0.0.0:7400", "http://localhost:7400"),
            ("", "[::1]:7400", "http://[::1]:7400"),
            ("", "", ""),
        ] {
            assert_eq!(portal_address(public_address, http.parse().ok()), expected);
        }
    }
}
