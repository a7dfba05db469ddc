//! An export to a collector that accepts a connection and never answers comes to an end.

use std::time::Duration;

use tokio::io::AsyncReadExt;
use tokio::net::TcpListener;
use trunkline_runtime::telemetry::names::span;
use trunkline_runtime::telemetry::{Telemetry, TelemetryConfig};

const PATIENCE: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread")]
async fn a_collector_that_never_finishes_the_handshake_is_hung_up_on() {
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let otlp_endpoint = format!("https://{}", silent.local_addr().unwrap());
    let config = TelemetryConfig { otlp_endpoint, flush_ms_max: 200, ..TelemetryConfig::default() };
    let telemetry = Telemetry::start_in(&config, "media", "nod_a", |_| None).unwrap();
    drop(telemetry.span(span::CONTACT, ""));
    let hung_up = async {
        let (mut connection, _) = silent.accept().await.unwrap();
        connection.read_to_end(&mut Vec::new()).await.unwrap()
    };
    let both = async { tokio::join!(telemetry.flush(), hung_up) };
    let ((), hello_len) = tokio::time::timeout(PATIENCE, both).await.unwrap();
    assert!(hello_len > 0);
}
