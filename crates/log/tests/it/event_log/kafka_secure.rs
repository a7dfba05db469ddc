//! The log on brokers that require authentication and grant minimal rights.

use crate::kafka_support;

use std::sync::Arc;
use std::time::Duration;

use crate::event_log::contract::{
    CELL, LOG, append, everything, payloads, poll_once, reader, record_of, take,
};
use kafka_support::{ALONE, Brokers};
use trunkline_runtime_log::kafka::{check, create};
use trunkline_runtime_log::{KafkaLog, KafkaOpenError, KafkaOptions, ReadFrom, SharedLog};

use crate::certificates::certificate;

const PREFIX: &str = "secure.";

/// All on one broker: to start one takes longer than any of these.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs Apache Kafka"]
async fn a_log_on_brokers_that_know_their_clients() {
    let brokers = Brokers::secure();
    let admin = as_admin(&brokers);
    assert_eq!(create(&admin, &ALONE).await.unwrap(), []);
    every_way_to_sign_in_leads_to_the_same_log(&brokers).await;
    one_without_the_right_to_see_settings_runs_and_is_told_so_when_it_checks(&brokers).await;
    a_client_that_is_not_let_in_says_why(&brokers).await;
    a_reader_outlasts_a_broker_that_it_cannot_trust_for_a_while(&brokers).await;
}

fn as_admin(brokers: &Brokers) -> KafkaOptions {
    with(brokers.client("PLAIN", PREFIX), &[("sasl.username", "admin"), ("sasl.password", "admin")])
}

fn with(mut options: KafkaOptions, settings: &[(&str, &str)]) -> KafkaOptions {
    options.settings.extend(settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
    options
}

async fn every_way_to_sign_in_leads_to_the_same_log(brokers: &Brokers) {
    for (epoch, mechanism) in (1..).zip(["PLAIN", "SCRAM-SHA-512", "OAUTHBEARER", "certificate"]) {
        let log = KafkaLog::open(brokers.client(mechanism, PREFIX)).await;
        let log: SharedLog = Arc::new(log.unwrap_or_else(|error| panic!("{mechanism}: {error}")));
        append(&log, record_of("a", epoch, 0, mechanism)).await;
        let read = everything(&log).await;
        assert_eq!(read.len() as u64, epoch, "{mechanism}");
        assert_eq!(payloads(&read).last().unwrap(), mechanism);
    }
}

async fn one_without_the_right_to_see_settings_runs_and_is_told_so_when_it_checks(brokers: &Brokers) {
    let findings = check(&brokers.client("PLAIN", PREFIX), &ALONE).await.unwrap();
    assert!(!findings.is_empty() && findings.iter().all(|finding| !finding.grave), "{findings:?}");
    assert!(findings[0].words.contains("needs the right to DescribeConfigs"), "{findings:?}");
    assert_eq!(check(&as_admin(brokers), &ALONE).await.unwrap(), []);
}

async fn a_client_that_is_not_let_in_says_why(brokers: &Brokers) {
    let plain =
        || KafkaOptions { answer_deadline: Duration::from_secs(3), ..brokers.client("PLAIN", PREFIX) };
    let own_authority = env!("CARGO_MANIFEST_DIR").to_owned() + "/tests";
    for (settings, why) in [
        ([("sasl.password", "guessed")], "Authentication failed"),
        // A folder without certificates.
        ([("ssl.ca.location", own_authority.as_str())], "certificate verify failed"),
    ] {
        match KafkaLog::open(with(plain(), &settings)).await.map(drop) {
            Err(KafkaOpenError::Unreachable { reason, .. }) => assert!(reason.contains(why), "{reason}"),
            other => panic!("{other:?}"),
        }
    }
    let token = with(brokers.client("OAUTHBEARER", PREFIX), &[("sasl.oauthbearer.token.file", "/nowhere")]);
    let token = KafkaOptions { answer_deadline: Duration::from_secs(3), ..token };
    let refused = KafkaLog::open(token).await.map(drop).unwrap_err().to_string();
    assert!(refused.contains("could not read the token in /nowhere"), "{refused}");
}

/// As while a broker starts with settings that are not yet right.
async fn a_reader_outlasts_a_broker_that_it_cannot_trust_for_a_while(brokers: &Brokers) {
    let kafka = Arc::new(KafkaLog::open(brokers.client("SCRAM-SHA-512", PREFIX)).await.unwrap());
    let log: SharedLog = kafka.clone();
    let last = append(&log, record_of("b", 1, 0, "before")).await;
    let mut live = reader(&log, ReadFrom::After(last)).await;

    let (elsewhere, file) = (tempfile::tempdir().unwrap(), brokers.certificate());
    certificate(elsewhere.path(), "broker", &["127.0.0.1"]);
    let pem = |name: &str| std::fs::read(elsewhere.path().join("broker").join(name)).unwrap();
    let right = std::fs::read(&file).unwrap();
    std::fs::write(&file, [pem("tls.key"), pem("tls.crt")].concat()).unwrap();
    brokers.signal(brokers.port(), "-KILL");
    brokers.revive();
    let distrusted = async {
        while !kafka.trouble(Duration::from_secs(60)).await.unwrap_or_default().contains("certificate") {
            assert!(poll_once(&mut live.next()).await.is_none(), "the reader ended");
        }
    };
    tokio::time::timeout(Duration::from_secs(120), distrusted).await.expect("it says what is wrong");

    std::fs::write(&file, right).unwrap();
    brokers.signal(brokers.port(), "-KILL");
    brokers.revive();
    let appended = async {
        loop {
            match log.append(LOG, CELL, record_of("b", 2, 0, "after")).unwrap().await {
                Ok(position) => break position,
                Err(error) => eprintln!("again: {error}"),
            }
        }
    };
    let position = tokio::time::timeout(Duration::from_secs(120), appended).await.unwrap();
    assert_eq!(take(&mut live, 1).await[0].position, position);
}
