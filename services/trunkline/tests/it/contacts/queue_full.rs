//! A queue with room for one caller turns the next one away, and every invariant holds over the logs.
use crate::support;

use support::cluster::{Cluster, facts, verify};
use support::operator::{ALPHA, document_with};
use support::{hold, sipp, until};
use tempfile::TempDir;

#[test]
fn the_caller_who_finds_the_queue_full_is_hung_up_on_and_the_one_before_waits_on() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let narrow = document_with(&[("name: Alpha\n", "name: Alpha\n        waiting_count_max: 1\n")]);
    cluster.apply_text(dir.path(), &narrow);

    let count = |log: &str, name: &str| -> Result<usize, String> {
        Ok(facts(&data, log)?.iter().filter(|fact| fact.to_string().contains(name)).count())
    };
    let mut first = sipp::call_and_stay(dir.path(), cluster.sip(), "+4917139200001", ALPHA);
    until("the first caller's place", || {
        let queued = count("routing", "ContactQueued")?;
        hold(queued == 1, queued)
    });
    // The call ends although the caller does not hang up for a minute.
    sipp::call(dir.path(), cluster.sip(), "+4917139200002", ALPHA, 60_000).ends_well();
    until("the end of the second contact", || {
        let ended = count("contacts", "ContactFlowedOut")?;
        hold(ended == 1, ended)
    });
    until("the end of the visit, as routing saw it", || {
        let left = count("routing", "ContactDequeued")?;
        hold(left >= 1, left)
    });
    assert_eq!((count("routing", "ContactQueued"), count("routing", "ContactTurnedAway")), (Ok(1), Ok(1)));
    first.hang_up();
    until("the end of the first contact", || {
        let abandoned = count("contacts", "ContactAbandoned")?;
        hold(abandoned == 1, abandoned)
    });
    cluster.stop();
    verify(&data);
}
