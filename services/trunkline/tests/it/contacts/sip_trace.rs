//! `trunkline sip-trace` beside a running process.

use tempfile::TempDir;

use crate::support::cluster::{Cluster, text, told, trunkline};
use crate::support::operator::{ALPHA, Answer, at_work, connected_caller};
use crate::support::sip::Peer;
use crate::support::{hold, until};

const CALLER: &str = "+4917139200001";

#[test]
fn a_contact_has_the_messages_of_all_its_legs_until_an_erasure() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let run = |args: &[&str]| {
        let (code, stdout, stderr) = told(&trunkline(&[args, &["--data", &cluster.data()]].concat()));
        if code == Some(0) { Ok(stdout) } else { Err(stderr) }
    };
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    connected_caller(&cluster, dir.path(), CALLER, ALPHA).hang_up();
    let contact_id = until("the end of the contact", || {
        let contacts = cluster.contacts()?;
        contacts.first().map(|it| text(it, "contact_id").to_owned()).ok_or_else(String::new)
    });
    let trace = until("both BYEs", || {
        let trace = run(&["sip-trace", &contact_id])?;
        hold(trace.matches("\nBYE sip:").count() >= 2, &trace).map(|()| trace)
    });
    // Each message follows the line that says which way it went.
    let lines: Vec<&str> = trace.lines().collect();
    let has =
        |way: &str, start: &str| lines.windows(2).any(|it| it[0].contains(way) && it[1].starts_with(start));
    for way in [" received from UDP 127.0.0.1:", " sent to UDP 127.0.0.1:"] {
        for start in ["INVITE ", "SIP/2.0 200", "ACK ", "BYE "] {
            assert!(has(way, start), "no {start}{way}: {trace}");
        }
    }
    assert!(!trace.contains("REGISTER sip:"), "{trace}");

    // A call that leads nowhere is found by what was dialled, and a caller by the national form of its number.
    assert_eq!(Peer::new(cluster.sip()).invite("account-7"), Ok(404));
    let listed = run(&["sip-trace", "account-7"]).unwrap();
    assert!(listed.contains(" 404 ") && !listed.contains(&contact_id), "{listed}");
    let call_id = listed.split_whitespace().last().unwrap();
    assert!(run(&["sip-trace", call_id]).unwrap().contains("INVITE sip:account-7@"));
    assert!(run(&["sip-trace", "0171 39200001"]).unwrap().contains(&contact_id));

    until("the erasure", || run(&["erase", "cmp_alpha", CALLER, "--yes"]));
    until("a trace without the caller", || {
        let found = run(&["sip-trace", CALLER]);
        hold(found.as_ref().is_err_and(|it| it.contains("no media node has")), &found)
    });
}
