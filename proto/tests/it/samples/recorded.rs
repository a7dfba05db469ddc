//! Conversations that are recorded, and supervisors who listen to them.

use trunkline_model::facts::{ContactFact, LegQuality};
use trunkline_model::vocabulary::{ContactId, Millis, MonitorMode, Party, RecordingEnd};

use super::{Sample, id};

pub fn recorded() -> Vec<Sample<ContactFact>> {
    let contact = || id::<ContactId>("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8");
    vec![
        (
            "",
            ContactFact::RecordingStarted {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                recording: 1,
                by: Party::System,
            },
            "recording 1 started by the system",
        ),
        ("", ContactFact::RecordingPaused { contact_id: contact(), recording: 1 }, "recording 1 paused"),
        ("", ContactFact::RecordingResumed { contact_id: contact(), recording: 1 }, "recording 1 goes on"),
        (
            "",
            ContactFact::RecordingEnded {
                contact_id: contact(),
                recording: 1,
                recorded_ms: Millis(61_500),
                reason: RecordingEnd::Over,
            },
            "recording 1 ended after 61.500 s: over",
        ),
        (
            "",
            ContactFact::ListeningBegan {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                agent_id: id("agt_vera"),
                heard_by: MonitorMode::ToAgent,
            },
            "agt_vera listens, heard by the agent",
        ),
        (
            "",
            ContactFact::ListeningEnded { contact_id: contact(), agent_id: id("agt_vera") },
            "agt_vera listens no more",
        ),
        (
            "",
            ContactFact::LegMeasured {
                contact_id: contact(),
                company_id: Some(id("cmp_aurora")),
                leg_id: id("leg_1"),
                party: Party::Caller,
                agent_id: None,
                trunk_id: Some(id("trk_main")),
                quality: LegQuality {
                    codec: "PCMA".to_owned(),
                    encrypted: true,
                    duration_ms: Millis(61_000),
                    inbound_expected_count: 3_050,
                    inbound_lost_count: 12,
                    inbound_jitter_ms: Millis(4),
                    inbound_peak_loss_basis_points: 240,
                    outbound_expected_count: 3_000,
                    outbound_lost_count: 3,
                    outbound_jitter_ms: Millis(2),
                    round_trip_ms: Millis(38),
                },
            },
            "audio of the caller: PCMA, 12 of 3050 packets lost, jitter 4 ms",
        ),
    ]
}
