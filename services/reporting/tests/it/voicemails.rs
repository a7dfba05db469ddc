//! The list of messages that callers left.

use crate::support;

use support::*;
use tonic::Code;
use trunkline_model::facts::ContactFact;
use trunkline_model::samples::Call;
use trunkline_model::vocabulary::{ContactEndCause, Millis};
use trunkline_reporting_api::v1::{ListVoicemailsRequest, Voicemail};

pub fn left(n: u32) -> ContactFact {
    let Call { contact_id, company_id, queue_id, node_id, .. } = call(n);
    ContactFact::VoicemailLeft {
        contact_id,
        company_id,
        queue_id: (n != 2).then_some(queue_id),
        visit: u32::from(n != 2),
        node_id,
        recorded_ms: Millis(i64::from(n) * 1_000),
        byte_count: 8_000 * u64::from(n) + 142,
        sha256: format!("{n:064}"),
    }
}

/// The pages of two that a company's list has.
pub async fn pages(running: &mut Running) -> Vec<Vec<Voicemail>> {
    let (mut page_token, mut found) = (String::new(), Vec::new());
    loop {
        let request = ListVoicemailsRequest { company_id: company().to_string(), page_size: 2, page_token };
        let page = running.client.list_voicemails(request).await.unwrap().into_inner();
        found.push(page.voicemails);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return found;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_are_listed_by_when_they_were_left_also_from_the_store() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    for n in 1..=4 {
        scribes.contacts.write(i64::from(n), [call(n).arrived()]).await;
    }
    // The first caller speaks longest; the last leaves no message.
    for (at, n) in [(10_000, 2), (20_000, 3), (30_000, 1)] {
        scribes.contacts.write(at, [left(n), call(n).ended(ContactEndCause::FlowedOut)]).await;
    }
    scribes.contacts.write(40_000, [call(4).ended(ContactEndCause::FlowedOut)]).await;
    let mut running = Running::start(&log, dir.path(), 50).await;
    let found = pages(&mut running).await;
    let ids =
        |page: &Vec<Voicemail>| page.iter().map(|it| it.contact_id.clone()).collect::<Vec<_>>().join(" ");
    assert_eq!(found.iter().map(ids).collect::<Vec<_>>(), ["ctc_c1 ctc_c3", "ctc_c2"]);
    let expected = Voicemail {
        contact_id: "ctc_c2".to_owned(),
        caller: "+4930123456".to_owned(),
        dialled: "+4930555000".to_owned(),
        left_at_ms: START + 10_000,
        queue_id: String::new(),
        node_id: "nod_one".to_owned(),
        recorded_ms: 2_000,
        byte_count: 16_142,
        sha256: format!("{:064}", 2),
    };
    assert_eq!(found[1], [expected]);
    assert_eq!(found[0][0].queue_id, "que_orders");

    let other = ListVoicemailsRequest { company_id: "cmp_borealis".into(), ..Default::default() };
    assert_eq!(running.client.list_voicemails(other).await.unwrap_err().code(), Code::NotFound);
    running.stop().await;
    let mut again = Running::start(&log, dir.path(), 500).await;
    assert_eq!(pages(&mut again).await, found);
    again.stop().await;
}
