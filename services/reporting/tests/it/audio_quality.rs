//! The audio quality of legs: on a contact, and by agent and trunk.

use tonic::Code;
use trunkline_model::facts::{ContactFact, LegQuality};
use trunkline_model::samples::{Call, id};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Party};
use trunkline_reporting_api::v1::{AudioQualityRow, AudioRating, GetAudioQualityRequest, GetContactRequest};

use crate::support::*;

const HOUR: i64 = 3_600_000;

/// A leg of 1,000 packets with a round trip of 120 ms. `peer` is an agent, a trunk, or empty.
pub fn measured(n: u32, peer: &str, lost: u64) -> ContactFact {
    let Call { contact_id, company_id, .. } = call(n);
    let agent_id = peer.parse().ok();
    ContactFact::LegMeasured {
        contact_id,
        company_id: Some(company_id),
        leg_id: id("leg_1"),
        party: if agent_id.is_some() { Party::Agent } else { Party::Caller },
        agent_id,
        trunk_id: peer.parse().ok(),
        quality: LegQuality {
            codec: "PCMA".to_owned(),
            duration_ms: Millis(20_000),
            inbound_expected_count: 1_000,
            inbound_lost_count: lost,
            round_trip_ms: Millis(120),
            ..LegQuality::default()
        },
    }
}

async fn report(running: &mut Running, from: i64, to: i64) -> Vec<String> {
    let request = GetAudioQualityRequest { from_ms: START + from, to_ms: START + to };
    let answer = running.client.get_audio_quality(request).await.unwrap().into_inner();
    let line = |row: &AudioQualityRow| {
        let quality = row.quality.unwrap();
        format!(
            "{}{}: {} legs, {} poor, MOS {}, loss {}, worst {}",
            row.agent_id,
            row.trunk_id,
            row.leg_count,
            row.poor_leg_count,
            quality.mos_hundredths(),
            quality.inbound_loss_basis_points(),
            row.worst_contact_id,
        )
    };
    answer.agents.iter().chain(&answer.trunks).map(line).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn legs_are_summed_by_agent_and_trunk_once_also_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    for (n, at, legs) in [
        (1, 1_000, [("trk_a", 0), ("agt_anna", 20)]),
        (2, 2_000, [("trk_a", 20), ("agt_bert", 50)]),
        (3, HOUR, [("", 0), ("agt_bert", 150)]),
    ] {
        writers.contacts.write(at, [call(n).arrived()]).await;
        let legs = legs.map(|(peer, lost)| measured(n, peer, lost));
        writers.contacts.write(at, legs.into_iter().chain([call(n).ended(ContactEndCause::Completed)])).await;
    }
    let whole = [
        "agt_bert: 2 legs, 1 poor, MOS 334, loss 1000, worst ctc_c3",
        "agt_anna: 1 legs, 0 poor, MOS 416, loss 200, worst ctc_c1",
        "trk_a: 2 legs, 0 poor, MOS 426, loss 100, worst ctc_c2",
        ": 1 legs, 0 poor, MOS 436, loss 0, worst ctc_c3",
    ];
    // From memory, and then from the store.
    for _ in 0..2 {
        let mut running = Running::start(&log, dir.path(), 60_000).await;
        assert_eq!(report(&mut running, 0, 2 * HOUR).await, whole);
        let first_hour = report(&mut running, 0, HOUR).await;
        assert_eq!(first_hour[0], "agt_bert: 1 legs, 0 poor, MOS 382, loss 500, worst ctc_c2");

        let request =
            GetContactRequest { company_id: company().to_string(), contact_id: "ctc_c3".to_owned() };
        let legs = running.client.get_contact(request).await.unwrap().into_inner().legs;
        let rated: Vec<_> = legs.iter().map(|it| (it.party.as_str(), it.quality.unwrap().rating())).collect();
        assert_eq!(rated, [("caller", AudioRating::Good), ("agent", AudioRating::Poor)]);

        for (from_ms, to_ms) in [(0, START), (START, START), (1, START), (START, i64::MAX), (i64::MIN, 1)] {
            let refused = running.client.get_audio_quality(GetAudioQualityRequest { from_ms, to_ms }).await;
            assert_eq!(refused.unwrap_err().code(), Code::InvalidArgument, "{from_ms}..{to_ms}");
        }
        running.stop().await;
    }
}
