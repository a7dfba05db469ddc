//! Services know each other by their certificates, and by nothing else.

use std::net::TcpListener;
use std::path::Path;
use std::time::Duration;

use tonic::Code;
use tonic::service::Routes;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;
use trunkline_runtime::grpc::{self, DEADLINE_DEFAULT};
use trunkline_runtime::health::Health;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::{Identity, Mode, Tls, TlsConfig};

use crate::certificates::{certificate, certificate_for};

fn tls(files: &Path, mode: Mode) -> Tls {
    Tls::open(&TlsConfig { files: files.to_owned(), mode, ..TlsConfig::default() }).unwrap()
}

fn service(authority: &Path, name: &str) -> Tls {
    certificate(authority, name, &[&format!("{name}.trunkline.internal")]);
    tls(&authority.join(name), Mode::Require)
}

fn serve(tls: Tls, shutdown: &Shutdown) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let stop = shutdown.clone();
    shutdown.spawn("server", async move {
        grpc::serve_as(Some(&tls), listener, Routes::default(), &Health::new(), &stop).await.unwrap();
    });
    address
}

/// The result of a request to this service at this address.
async fn asked(tls: Option<&Tls>, service: Identity, address: &str) -> Result<(), String> {
    let channel = grpc::channel_as(tls, service, address, DEADLINE_DEFAULT);
    match HealthClient::new(channel).check(HealthCheckRequest::default()).await {
        Ok(_) => Ok(()),
        Err(status) => {
            assert_eq!(status.code(), Code::Unavailable, "{status}");
            Err(trunkline_runtime::error_chain(&status))
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_speaks_only_to_the_service_that_it_wants() {
    let (ours, theirs, shutdown) =
        (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), Shutdown::new());
    let routing = service(ours.path(), "routing");
    let media = serve(service(ours.path(), "media"), &shutdown);
    asked(Some(&routing), Identity::Media, &media).await.unwrap();
    // On the same machine a person needs no certificate; `guard` asks others for one.
    asked(None, Identity::Media, &media).await.unwrap();

    let refused = asked(Some(&routing), Identity::AgentState, &media).await.unwrap_err();
    assert!(refused.contains("is not agent-state of this cluster"), "{refused}");
    let stranger = serve(service(theirs.path(), "media"), &shutdown);
    let refused = asked(Some(&routing), Identity::Media, &stranger).await.unwrap_err();
    assert!(refused.contains("invalid peer certificate"), "{refused}");
    let refused = asked(Some(&service(theirs.path(), "routing")), Identity::Media, &media).await;
    refused.unwrap_err();
    assert!(shutdown.drained(Duration::from_secs(60)).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_certificate_that_has_expired_counts_again_once_it_is_renewed() {
    let (dir, shutdown) = (tempfile::tempdir().unwrap(), Shutdown::new());
    let routing = service(dir.path(), "routing");
    let host = ["media.trunkline.internal"];
    certificate_for(dir.path(), "media", &host, "-1");
    let address = serve(tls(&dir.path().join("media"), Mode::Require), &shutdown);
    let refused = asked(Some(&routing), Identity::Media, &address).await.unwrap_err();
    assert!(refused.to_lowercase().contains("expired"), "{refused}");

    // A half-finished renewal is ignored.
    std::fs::write(dir.path().join("media/tls.key"), "not yet").unwrap();
    asked(Some(&routing), Identity::Media, &address).await.unwrap_err();
    certificate(dir.path(), "media", &host);
    let renewed = async { while asked(Some(&routing), Identity::Media, &address).await.is_err() {} };
    tokio::time::timeout(Duration::from_secs(60), renewed).await.expect("the renewed certificate is used");
    assert!(shutdown.drained(Duration::from_secs(60)).await.is_empty());
}

#[test]
fn files_that_do_not_fit_are_refused_in_words() {
    let dir = tempfile::tempdir().unwrap();
    certificate(dir.path(), "media", &["media.trunkline.internal"]);
    certificate(dir.path(), "routing", &["routing.trunkline.internal"]);
    let files = dir.path().join("media");
    let refused = || {
        let config = TlsConfig { files: files.clone(), ..TlsConfig::default() };
        Tls::open(&config).err().unwrap().to_string()
    };
    std::fs::copy(dir.path().join("routing/tls.key"), files.join("tls.key")).unwrap();
    assert!(refused().contains("could not use the certificates in"), "{}", refused());
    std::fs::write(files.join("tls.key"), "secret").unwrap();
    assert!(refused().ends_with("media/tls.key holds no private key"), "{}", refused());
    std::fs::remove_file(files.join("ca.crt")).unwrap();
    assert!(refused().contains("could not read") && refused().ends_with("ca.crt"), "{}", refused());
}
