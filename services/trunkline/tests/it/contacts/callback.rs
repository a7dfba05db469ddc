//! A caller waits, sends a DTMF digit and hangs up, and the cluster calls the caller back.
use crate::rtp;
use crate::support;
use crate::ua;

use rtp::Rtp;
use support::cluster::{Cluster, facts, list, text};
use support::operator::{ALPHA, Answer, at_work, document_with};
use support::{hold, until};
use tempfile::TempDir;
use trunkline_media::sip::message::Method;
use ua::Ua;

/// Longer than anything here may take.
const CALLER: &str = "4917139200001";

/// A cluster with the tests' operator, whose callers in Alpha's first queue may press 2 to be called back through a carrier.
fn cluster(dir: &TempDir, carrier: &Ua) -> Cluster {
    let callback =
        "        name: Alpha\n        exits:\n          - { key: 2, to: { callback: { ring: 20s } } }\n";
    let trunks = format!("operator:\n  trunks: [{{ id: trk_carrier, address: \"{}\" }}]\n", carrier.address);
    let document = document_with(&[("        name: Alpha\n", callback), ("operator:\n", &trunks)]);
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), &document);
    cluster
}

#[test]
fn a_caller_who_hangs_up_at_a_key_is_called_back_when_an_agent_comes() {
    let dir = TempDir::new().unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut carrier = runtime.block_on(Ua::new("127.0.0.1:9".parse().unwrap()));
    let cluster = cluster(&dir, &carrier);
    carrier.peer = cluster.sip();
    let waiting = |name: &str, count: usize| {
        until("a fact of the contact", || {
            let all = facts(&cluster.data, "contacts").map_err(|error| error.to_string())?;
            hold(all.iter().filter(|fact| text(fact, "name") == name).count() >= count, all.len())
        });
    };
    // No agent is signed in. The caller presses 2, hears the callback confirmation, and the call ends.
    runtime.block_on(async {
        let (mut caller, mut sound) = (Ua::new(cluster.sip()).await, Rtp::new());
        let (_, ok) = caller.call_with(CALLER, ALPHA.trim_start_matches('+'), "asks", sound.sdp()).await;
        sound.to(&ok);
        waiting("ContactQueueRequested", 1);
        sound.press("2".parse().unwrap());
        let bye = caller.request(Method::Bye).await;
        caller.respond(&bye, 200, false).await;
    });
    waiting("ContactQueueRequested", 2);

    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    runtime.block_on(async {
        let called = carrier.request(Method::Invite).await;
        assert_eq!(called.uri().unwrap(), format!("sip:+{CALLER}@{}", carrier.address));
        carrier.respond(&called, 200, true).await;
        carrier.request(Method::Ack).await;
        waiting("ContactConnected", 1);
        let bye = carrier.inside_called(Method::Bye, &called, 1);
        carrier.send(&bye).await;
        assert_eq!(carrier.answer(Method::Bye).await.status(), Some(200));
    });
    let record = until("the end of the contact", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/contacts")?;
        let ended = list(&listed, "contacts").iter().find(|it| !text(it, "cause").is_empty()).cloned();
        ended.ok_or_else(|| listed.to_string())
    });
    assert_eq!((text(&record, "cause"), text(&record, "endedBy")), ("completed", "caller"), "{record}");
    cluster.stop_and_verify();
}
