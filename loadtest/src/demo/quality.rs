//! The demo's evaluations: a simulated evaluator scores most of Aurora's sample, and leaves the newest calls to the visitor.

use std::time::Duration;

use serde_json::{Value, json};
use trunkline_rig::http::{Rest, field, int, list, text};
use trunkline_rig::{Cluster, Failure, unix_ms, until};

use super::AURORA;
use crate::plan::{OPERATOR_KEY, Rng};
use crate::stage::say;

/// What Aurora's simulated agents choose as the reason for a call.
pub const REASONS: &[&str] =
    &["Booking/New trip", "Booking/New trip", "Booking/Change", "Booking/Cancellation", "Travel/Luggage"];
/// The supervisor scores, so that the visitor's evaluator can decide the appeal.
const EVALUATOR: &str = "sven";
const LEFT_OPEN_COUNT: usize = 4;
const DRAW_EVERY: Duration = Duration::from_secs(180);
const FEEDBACK: [&str; 3] = [
    "Clear price and a safe payment. Let the caller finish before you answer.",
    "Friendly and quick. Ask before a hold, and say how long it will take.",
    "A good summary at the end. Keep it up.",
];

/// Scores the sample of the history, and adds an appeal, a calibration and a contest. Gives the line of the summary.
pub async fn add_evaluations(cluster: &Cluster, seed: u64) -> Result<String, Failure> {
    let (operator, base) = (cluster.rest(OPERATOR_KEY), format!("/v1/companies/{AURORA}"));
    until("the sample", async || {
        operator.post(&format!("{base}/assignments:draw"), &json!({})).await.map_err(Failure::from)
    })
    .await?;
    let scored = score_open(&operator, &mut Rng(seed)).await?;
    let Some(worst) = scored.iter().min_by_key(|it| int(field(it, "score"), "basis_points")) else {
        return Ok("none yet: too few calls have ended".to_owned());
    };
    let path =
        format!("/v1/agents/{}/evaluations/{}:appeal", text(worst, "agent_id"), text(worst, "evaluation_id"));
    operator
        .post(
            &path,
            &json!({"keys": ["listened"], "comment": "The caller interrupted me, not I the caller."}),
        )
        .await?;
    let path = format!("{base}/contacts/{}/calibrations", text(worst, "contact_id"));
    let opened = operator.post(&path, &json!({"author": EVALUATOR})).await?;
    let path = format!("{path}/{}:score", text(field(&opened, "calibration"), "calibration_id"));
    operator.post(&path, &json!({"author": EVALUATOR, "assessment": field(worst, "assessment")})).await?;
    let contest = json!({
        "author": EVALUATOR, "title": "Most trips booked", "metric": "KPI_METRIC_RESULTS", "wrapUpCodes": ["booked"],
        "toMs": (unix_ms() + 7 * 86_400_000).to_string(), "qualityFloorBasisPoints": 7_000,
    });
    operator.post(&format!("{base}/contests"), &contest).await?;
    Ok(format!("{} of Aurora's calls are scored; an appeal and a calibration are open", scored.len()))
}

/// Samples the live calls, which have recordings, every few minutes. Never returns.
pub async fn keep_scoring(cluster: &Cluster) {
    let (operator, mut chance) = (cluster.rest(OPERATOR_KEY), Rng(1));
    loop {
        tokio::time::sleep(DRAW_EVERY).await;
        let round = async {
            operator.post(&format!("/v1/companies/{AURORA}/assignments:draw"), &json!({})).await?;
            score_open(&operator, &mut chance).await
        };
        if let Err(failure) = Box::pin(round).await {
            say(&format!("no calls were scored: {failure}"));
        }
    }
}

/// Releases all but the newest of the assigned evaluations, and returns them.
async fn score_open(operator: &Rest, chance: &mut Rng) -> Result<Vec<Value>, Failure> {
    let open = operator.get(&format!("/v1/assignments?companyId={AURORA}")).await?;
    let assigned =
        list(&open, "evaluations").iter().filter(|it| text(it, "state") == "EVALUATION_STATE_ASSIGNED");
    let mut scored = Vec::new();
    for it in assigned.filter(|it| text(it, "target").is_empty()).rev().skip(LEFT_OPEN_COUNT) {
        let path = format!(
            "/v1/companies/{AURORA}/contacts/{}/assignments/{}",
            text(it, "contact_id"),
            text(it, "evaluation_id")
        );
        let whole = operator.get(&path).await?;
        let questions = list(field(field(&whole, "evaluation"), "form"), "groups")
            .iter()
            .flat_map(|it| list(it, "questions"));
        let answer = |question: &Value| {
            let best = int(question, "point_count_max");
            let points = match (text(question, "answer"), text(question, "critical")) {
                ("ANSWER_KIND_SCALE", _) => best - chance.below(2) as i64,
                (_, "ERROR_CLASS_UNSPECIFIED") => best * i64::from(chance.below(5) > 0),
                _ => best * i64::from(chance.below(30) > 0),
            };
            json!({"key": text(question, "key"), "pointCount": points})
        };
        let answers: Vec<Value> = questions.map(answer).collect();
        let assessment = json!({"answers": answers, "feedback": FEEDBACK[scored.len() % FEEDBACK.len()]});
        let body = json!({"author": EVALUATOR, "assessment": assessment, "released": true});
        scored.push(operator.post(&format!("{path}:submit"), &body).await?["evaluation"].take());
    }
    Ok(scored)
}
