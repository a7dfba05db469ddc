//! Finding the owner of a service that only its lease leads to.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tonic::transport::Channel;
use tonic::{Response, Status};
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::vocabulary::{Cell, Epoch, LogName};
use trunkline_runtime::deadline::Deadline;
use trunkline_runtime::grpc::{RejectionKind, channel_to, probe, reason_of, status_of};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::{OwnerClient, away_service, ever_owned, not_installed};
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::history::Recovery;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};

use crate::support::Fake;

const TIME_MAX: Duration = Duration::from_secs(30);

/// A client that did not start together with the service.
fn owners(fake: &Fake) -> OwnerClient {
    let connect = |address: &str| channel_to(Identity::Quality, address, TIME_MAX);
    OwnerClient::connecting(
        Identity::Quality,
        "quality",
        Vec::new(),
        Some(fake.client(&Shutdown::new())),
        connect,
    )
}

fn grant(fake: &Fake) {
    let mut state = fake.state();
    state.leases.insert("quality/0".to_owned(), ("nod_a".to_owned(), 1));
    state.addresses.insert("quality/0".to_owned(), "127.0.0.1:1".to_owned());
}

/// The owner answers every request. The channel is never connected.
async fn answer(_: Channel, _: Duration) -> Result<Response<()>, Status> {
    Ok(Response::new(()))
}

/// Runs a request, and grants the lease if the request reads the leases more often than a refusal takes.
async fn granted_late<T>(fake: &Fake, request: impl Future<Output = T>) -> T {
    let count = fake.state().list_count + 3;
    let granting = async {
        while fake.state().list_count < count {
            tokio::task::yield_now().await;
        }
        grant(fake);
        std::future::pending().await
    };
    tokio::select! {
        answer = request => answer,
        never = granting => never,
    }
}

#[tokio::test]
async fn concurrent_first_requests_share_one_reading_of_the_leases() {
    let fake = Fake::default();
    grant(&fake);
    let owners = owners(&fake);
    let answers = join_all((0..5).map(|_| owners.ask(Some(Cell(0)), TIME_MAX, answer))).await;
    assert!(answers.iter().all(Result::is_ok), "{answers:?}");
    assert_eq!(fake.state().list_count, 1);
}

#[tokio::test]
async fn every_kind_of_request_waits_for_a_service_that_starts_with_its_client() {
    for kind in ["one", "until found", "all"] {
        let fake = Fake::default();
        let client = Some(fake.client(&Shutdown::new()));
        let owners = OwnerClient::new(Identity::Quality, "quality", Vec::new(), client, TIME_MAX);
        let request = async {
            match kind {
                "one" => owners.ask(None, TIME_MAX, answer).await,
                "until found" => owners.ask_until_found(TIME_MAX, answer).await,
                _ => owners.ask_all(TIME_MAX, answer).await.map(drop),
            }
        };
        granted_late(&fake, Box::pin(request)).await.expect(kind);
    }
}

#[tokio::test]
async fn a_request_waits_for_a_service_that_ran_before_and_not_for_one_that_never_did() {
    let (fake, dir) = (Fake::default(), tempfile::tempdir().unwrap());
    let log: SharedLog = Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 1)).unwrap().0);
    let before = owners(&fake).with_log(&log);
    let refusal = granted_late(&fake, Box::pin(before.ask(None, TIME_MAX, answer))).await.unwrap_err();
    assert_eq!(away_service(&refusal), Some("quality"));
    assert!(not_installed(&refusal), "{refusal}");

    FactWriter::<QualityFact>::open(&log, Cell(0), "quality/0", Epoch(1)).await.unwrap();
    let after = owners(&fake).with_log(&log);
    granted_late(&fake, Box::pin(after.ask(None, TIME_MAX, answer))).await.unwrap();
}

#[tokio::test]
async fn requests_wait_at_the_beginning_of_an_outage_and_fail_at_once_later() {
    let fake = Fake::default();
    grant(&fake);
    let owners = owners(&fake);
    owners.ask(None, TIME_MAX, answer).await.unwrap();
    for waits in [true, false] {
        let attempt_count = std::cell::Cell::new(0);
        let refuse = |_, _| {
            attempt_count.set(attempt_count.get() + 1);
            let mut status = Status::unavailable("connection refused");
            status.set_source(Arc::new(std::io::Error::from(std::io::ErrorKind::ConnectionRefused)));
            async { Err::<Response<()>, _>(status) }
        };
        owners.ask(None, TIME_MAX, refuse).await.unwrap_err();
        assert_eq!(attempt_count.get() > 1, waits);
    }
}

#[tokio::test]
async fn the_marker_of_a_recovery_does_not_show_that_a_service_has_run() {
    let dir = tempfile::tempdir().unwrap();
    let log: SharedLog = Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 1)).unwrap().0);
    let owned_after_recovery = async |epoch| {
        let marker = Recovery { epoch, ..Recovery::default() }.marker();
        log.append(LogName::Quality, Cell(0), marker).unwrap().await.unwrap();
        ever_owned(&log, LogName::Quality, Cell(0)).await.unwrap()
    };
    assert!(!owned_after_recovery(1).await && !owned_after_recovery(2).await);
    FactWriter::<QualityFact>::open(&log, Cell(0), "quality/0", Epoch(3)).await.unwrap();
    assert!(owned_after_recovery(4).await);
}

#[tokio::test]
async fn a_request_goes_on_to_the_next_process_when_the_first_hangs_and_later_ones_begin_there() {
    for kind in ["one", "until found", "all"] {
        // The system takes its connections, and no thread reads them.
        let hung = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let addresses = vec![hung.local_addr().unwrap().to_string(), Fake::default().serve(&Shutdown::new())];
        let owners = OwnerClient::new(Identity::Reporting, "reports", addresses, None, TIME_MAX);
        let attempt_count = std::cell::Cell::new(0);
        let attempt = |channel, _| {
            attempt_count.set(attempt_count.get() + 1);
            async {
                probe(channel).await;
                Ok(Response::new(()))
            }
        };
        match kind {
            "one" => owners.ask(None, TIME_MAX, attempt).await.unwrap(),
            "until found" => owners.ask_until_found(TIME_MAX, attempt).await.unwrap(),
            _ => assert_eq!(owners.ask_all(TIME_MAX, attempt).await.unwrap().len(), 1),
        }
        assert_eq!(attempt_count.take(), 2, "{kind}");
        owners.ask(None, TIME_MAX, attempt).await.unwrap();
        assert_eq!(attempt_count.get(), 1, "{kind}");
    }
}

#[tokio::test]
async fn the_only_process_is_asked_once_and_waited_for_while_it_hangs() {
    let hung = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let addresses = vec![hung.local_addr().unwrap().to_string()];
    let owners = OwnerClient::new(Identity::Billing, "billing", addresses, None, TIME_MAX);
    let attempt_count = std::cell::Cell::new(0);
    let attempt = async |_, _| {
        attempt_count.set(attempt_count.get() + 1);
        Deadline::after(Duration::from_secs(3)).wait().await;
        Ok(Response::new(()))
    };
    owners.ask(None, TIME_MAX, attempt).await.unwrap();
    assert_eq!(attempt_count.get(), 1);
}

#[tokio::test]
async fn the_client_gets_the_refusal_of_the_process_that_waits_for_a_cell() {
    let listeners = [(); 3].map(|()| std::net::TcpListener::bind("127.0.0.1:0").unwrap());
    let addresses = listeners.iter().map(|it| it.local_addr().unwrap().to_string()).collect();
    let owners = OwnerClient::new(Identity::Billing, "billing", addresses, None, TIME_MAX);
    let reasons = std::cell::RefCell::new(["NOT_ISSUING", "NOT_CAUGHT_UP", "NOT_OWNED"].into_iter().cycle());
    let attempt = async |_, _| {
        let reason = reasons.borrow_mut().next().unwrap();
        Err::<Response<()>, _>(status_of(RejectionKind::Unavailable, reason, ""))
    };
    assert_eq!(reason_of(&owners.ask(None, TIME_MAX, attempt).await.unwrap_err()), Some("NOT_CAUGHT_UP"));
}
