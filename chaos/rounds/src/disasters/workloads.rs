//! What clients write to channels, the dialler, quality and workforce while their owners fail.

use serde_json::{Value, json};
use trunkline_loadtest::campaign::carrier;
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_model::vocabulary::Timestamp;
use trunkline_rig::http::{Rest, field, int, list, text};
use trunkline_rig::{Failure, unix_ms, until};

use super::owners::{WRITE_COUNT, Workload};
use super::stage::{COMPANY, Stage, demand};

const DAY_MS: i64 = 86_400_000;
const HOUR_MS: i64 = 3_600_000;

/// A customer's messages in one thread. A repeated message has the same external id.
#[derive(Default)]
pub struct Messages {
    thread_id: String,
}

impl Workload for Messages {
    const SERVICE: &'static str = "channels";

    async fn write(&mut self, rest: &Rest, nth: usize) -> Result<(), Failure> {
        let message =
            json!({"externalId": format!("m{nth}"), "address": "customer", "text": format!("Message {nth}")});
        let posted = rest.post(&format!("{COMPANY}/inboxes/inb_app/messages"), &message).await?;
        text(&posted, "thread_id").clone_into(&mut self.thread_id);
        Ok(())
    }

    async fn effect_counts(&self, rest: &Rest, _: &Stage) -> Result<Vec<usize>, Failure> {
        let thread = rest.get(&format!("{COMPANY}/threads/{}", self.thread_id)).await?;
        let texts: Vec<&str> =
            list(&thread, "messages").iter().map(|it| text(field(it, "content"), "text")).collect();
        let count = |wanted: String| texts.iter().filter(|it| **it == wanted).count();
        Ok((0..WRITE_COUNT).map(|nth| count(format!("Message {nth}"))).collect())
    }
}

/// The leads of a running campaign. The carrier's own log counts their calls.
pub struct Leads;

impl Leads {
    pub async fn start(stage: &Stage) -> Result<Self, Failure> {
        let (rest, path) =
            (stage.cluster.rest(OPERATOR_KEY), format!("{COMPANY}/campaigns/cpg_notices/switch"));
        until("a running campaign", async || rest.post(&path, &json!({"running": true})).await).await?;
        Ok(Self)
    }

    fn digits(nth: usize) -> String {
        format!("496990009{nth:03}")
    }
}

impl Workload for Leads {
    const SERVICE: &'static str = "dialler";

    async fn write(&mut self, rest: &Rest, nth: usize) -> Result<(), Failure> {
        let lead = json!({"values": {"id": format!("l{nth}"), "phone": format!("+{}", Self::digits(nth))}});
        rest.post(&format!("{COMPANY}/campaigns/cpg_notices/leads"), &json!({"leads": [lead]})).await?;
        Ok(())
    }

    async fn effect_counts(&self, _: &Rest, stage: &Stage) -> Result<Vec<usize>, Failure> {
        // A lead that is not closed may still be called again.
        let closed_count = stage.fact_count("campaigns", "LeadClosed").await?;
        demand(closed_count >= WRITE_COUNT, format!("{closed_count} leads are closed"))?;
        let calls: Vec<_> =
            stage.carrier.iter().flat_map(|it| carrier::calls(&it.timeline(), &it.messages())).collect();
        let count = |digits: String| calls.iter().filter(|it| it.number.ends_with(&digits)).count();
        Ok((0..WRITE_COUNT).map(Self::digits).map(count).collect())
    }
}

/// Calls that an evaluator picks, scores and releases.
pub struct Evaluations {
    contact_ids: Vec<String>,
}

impl Evaluations {
    /// Places the calls.
    pub async fn start(stage: &mut Stage) -> Result<Self, Failure> {
        for _ in 0..WRITE_COUNT {
            stage.talk().await?.hang_up().await?;
        }
        let (rest, path) = (
            stage.cluster.rest(OPERATOR_KEY),
            format!("{COMPANY}/contacts?outcome=answered&pageSize={WRITE_COUNT}"),
        );
        until("the calls in the report", async || {
            let listed = rest.get(&path).await?;
            let contact_ids: Vec<String> =
                list(&listed, "contacts").iter().map(|it| text(it, "contact_id").to_owned()).collect();
            demand(contact_ids.len() == WRITE_COUNT, format!("{} calls", contact_ids.len()))
                .map(|()| Self { contact_ids })
        })
        .await
    }

    fn assignments(&self, nth: usize) -> String {
        format!("{COMPANY}/contacts/{}/assignments", self.contact_ids[nth])
    }

    fn released(evaluation: &Value) -> bool {
        text(evaluation, "state") == "EVALUATION_STATE_RELEASED"
    }
}

impl Workload for Evaluations {
    const SERVICE: &'static str = "quality";

    async fn write(&mut self, rest: &Rest, nth: usize) -> Result<(), Failure> {
        let assigned = rest.post(&self.assignments(nth), &json!({})).await?;
        let evaluation = field(&assigned, "evaluation");
        if !Self::released(evaluation) {
            let assessment = json!({"answers": [{"key": "greeting", "pointCount": 0}], "feedback": format!("Feedback {nth}")});
            let path = format!("{}/{}:submit", self.assignments(nth), text(evaluation, "evaluation_id"));
            rest.post(&path, &json!({"author": "chaos", "assessment": assessment, "released": true})).await?;
        }
        Ok(())
    }

    async fn effect_counts(&self, rest: &Rest, stage: &Stage) -> Result<Vec<usize>, Failure> {
        let released_count = stage.fact_count("quality", "EvaluationReleased").await?;
        demand(released_count == WRITE_COUNT, format!("the log has {released_count} releases"))?;
        let mut counts = Vec::new();
        for nth in 0..WRITE_COUNT {
            // Picking a contact again returns its evaluation.
            let assigned = rest.post(&self.assignments(nth), &json!({})).await?;
            let evaluation_id = text(field(&assigned, "evaluation"), "evaluation_id");
            let read = rest.get(&format!("{}/{evaluation_id}", self.assignments(nth))).await?;
            let (evaluation, feedback) = (field(&read, "evaluation"), format!("Feedback {nth}"));
            let assessment = field(evaluation, "assessment");
            let whole = Self::released(evaluation) && text(assessment, "feedback") == feedback;
            counts.push(if whole { list(assessment, "answers").len() } else { 0 });
        }
        Ok(counts)
    }
}

/// Shifts in draft rosters. A change has no id by which a repeat is recognised, so each try is for another day.
pub struct Shifts {
    /// Unix time of the start of the next shift to try, in ms.
    next_from_ms: i64,
    acknowledged: Vec<i64>,
}

impl Shifts {
    pub fn from_next_week() -> Self {
        Self { next_from_ms: (unix_ms() / DAY_MS + 7) * DAY_MS + 9 * HOUR_MS, acknowledged: Vec::new() }
    }

    fn roster(from_ms: i64) -> String {
        format!("/v1/staff-groups/stg_calls/rosters/{:.10}", Timestamp(from_ms).to_string())
    }
}

impl Workload for Shifts {
    const SERVICE: &'static str = "workforce";

    async fn write(&mut self, rest: &Rest, _: usize) -> Result<(), Failure> {
        let (from_ms, roster) = (self.next_from_ms, Self::roster(self.next_from_ms));
        // No day is used up while the service is away.
        rest.get(&roster).await?;
        self.next_from_ms += DAY_MS;
        let shift = json!({"agentId": "agt_1", "fromMs": from_ms.to_string(), "toMs": (from_ms + 4 * HOUR_MS).to_string()});
        rest.post(&format!("{roster}/changes"), &json!({"added": [shift], "author": "chaos"})).await?;
        self.acknowledged.push(from_ms);
        Ok(())
    }

    async fn effect_counts(&self, rest: &Rest, _: &Stage) -> Result<Vec<usize>, Failure> {
        let mut counts = Vec::new();
        for from_ms in &self.acknowledged {
            let roster = rest.get(&Self::roster(*from_ms)).await?;
            counts.push(list(&roster, "shifts").iter().filter(|it| int(it, "from_ms") == *from_ms).count());
        }
        Ok(counts)
    }
}
