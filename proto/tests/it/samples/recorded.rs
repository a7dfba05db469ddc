//! Conversations that are recorded, and supervisors who listen to them.

use trunkline_model::facts::ContactFact;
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
    ]
}
