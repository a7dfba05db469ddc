//! Real callers and phones: a queue rings at three agents at once.
use crate::support;

use serde_json::Value;
use support::cluster::{Cluster, facts, text, verify};
use support::operator::{ALPHA, Answer, at_work, document_with};
use support::{hold, sipp, until};
use tempfile::TempDir;

/// The tests' operator, where Alpha's first queue rings at three.
fn document() -> String {
    let queue = "        name: Alpha\n";
    document_with(&[(queue, &format!("{queue}        ring: {{ at_once: 3 }}\n"))])
}

/// Who talked with whom so far.
fn conversations(data: &std::path::Path) -> Result<Vec<Value>, String> {
    Ok(facts(data, "contacts")?.into_iter().filter(|it| text(it, "name") == "ContactConnected").collect())
}

#[test]
fn three_phones_ring_one_answers_the_others_stop_and_nobody_stays_reserved() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    cluster.apply_text(dir.path(), &document());
    // The second caller is answered by two at the same time.
    let one = at_work(&cluster, dir.path(), "agt_1", &[Answer::Ring, Answer::Talk]);
    let _two = at_work(&cluster, dir.path(), "agt_2", &[Answer::Talk, Answer::Talk]);
    let three = at_work(&cluster, dir.path(), "agt_3", &[Answer::Ring, Answer::Ring]);
    let all_ready = || {
        until("everybody's readiness", || {
            let agents = cluster.agents()?;
            hold(["agt_1", "agt_2", "agt_3"].iter().all(|it| agents[*it] == "ready"), agents)
        });
    };

    let mut caller = sipp::call_and_stay(dir.path(), cluster.sip(), "+4917139200001", ALPHA);
    let connected = until("the conversation", || {
        let connected = conversations(&data)?;
        connected.first().cloned().ok_or_else(|| "nobody talks".to_owned())
    });
    assert!(connected.to_string().contains("agt_2"), "{connected}");
    for phone in [&one, &three] {
        until("the end of the ringing", || {
            let messages = phone.sipp.messages();
            hold(messages.contains("Call completed elsewhere") && messages.contains("487 "), messages)
        });
    }
    let agents = until("the others' readiness", || {
        let agents = cluster.agents()?;
        hold(agents["agt_1"] == "ready" && agents["agt_3"] == "ready", &agents).map(|()| agents)
    });
    assert_eq!(agents["agt_2"], "talking");
    let contact_id = text(&connected, "stream");
    let of_contact = |log: &str, name: &str| -> Vec<Value> {
        let facts = facts(&data, log).unwrap().into_iter();
        facts.filter(|it| text(it, "name") == name && text(it, "stream") == contact_id).collect()
    };
    let offered = of_contact("routing", "OfferMade");
    assert_eq!(offered.len(), 3, "{offered:?}");
    assert_eq!(of_contact("contacts", "OfferWithdrawn").len(), 2);
    caller.hang_up();
    all_ready();

    let mut caller = sipp::call_and_stay(dir.path(), cluster.sip(), "+4917139200002", ALPHA);
    until("the second conversation", || {
        let connected = conversations(&data)?;
        hold(connected.len() == 2, connected)
    });
    caller.hang_up();
    all_ready();
    assert_eq!(conversations(&data).unwrap().len(), 2, "one agent a caller");
    cluster.stop();
    verify(&data);
}
