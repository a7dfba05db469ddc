//! The demo's evaluations: a simulated evaluator scores most of Aurora's sample, and leaves a few calls to the visitor.

use std::time::Duration;

use futures::future::join_all;
use serde_json::{Value, json};
use trunkline_rig::http::{Rest, field, int, list, text};
use trunkline_rig::{Cluster, Failure, unix_ms, until};

use super::AURORA;
use super::roster::VISITOR;
use crate::plan::{OPERATOR_KEY, Rng};
use crate::stage::say;

/// The supervisor scores, so that the visitor's evaluator can decide the appeal.
const EVALUATOR: &str = "sven";
const LEFT_OPEN_COUNT: usize = 4;
const DRAW_EVERY: Duration = Duration::from_secs(180);
const DAY_MS: i64 = 86_400_000;
const FEEDBACK: [&str; 3] = [
    "Clear price and a safe payment. Let the caller finish before you answer.",
    "Friendly and quick. Ask before a hold, and say how long it will take.",
    "A good summary at the end. Keep it up.",
];

/// The reasons for contact that fit one of Aurora's wrap-up codes.
pub fn reasons_for(wrap_up_code: &str) -> &'static [&'static str] {
    match wrap_up_code {
        "booked" => &["Booking/New trip"],
        "changed" => &["Booking/Change", "Booking/Change", "Booking/Cancellation"],
        _ => &["Travel/Luggage", "Travel/Documents", "Booking/Change"],
    }
}

/// Gives reasons to the history's calls of the last 24 hours. The cluster takes none for older contacts.
pub async fn add_reasons(cluster: &Cluster, seed: u64) -> Result<(), Failure> {
    let (operator, mut chance, mut token) = (cluster.rest(OPERATOR_KEY), Rng(seed), String::new());
    let query = format!("outcome=answered&pageSize=50&fromMs={}&toMs={}", unix_ms() - DAY_MS, unix_ms());
    loop {
        let page =
            operator.get(&format!("/v1/companies/{AURORA}/contacts?{query}&pageToken={token}")).await?;
        let request = |it: &Value| {
            let path =
                format!("/v1/agents/{}/contacts/{}/reasons", text(it, "agent_id"), text(it, "contact_id"));
            (path, json!({"reason": chance.one_of(reasons_for(text(it, "wrap_up_code")))}))
        };
        let requests: Vec<_> = list(&page, "contacts").iter().map(request).collect();
        // The oldest calls may have become too old meanwhile.
        join_all(requests.iter().map(|(path, body)| operator.post(path, body))).await;
        text(&page, "next_page_token").clone_into(&mut token);
        if token.is_empty() {
            return Ok(());
        }
    }
}

/// Samples the contacts since the last draw.
pub async fn draw(operator: &Rest) -> Result<(), Failure> {
    let path = format!("/v1/companies/{AURORA}/assignments:draw");
    until("the sample", async || operator.post(&path, &json!({})).await).await.map(drop)
}

/// Waits for the transcripts of the `recorded` contacts, scores a sample, and adds an appeal, a calibration and a contest.
/// Gives the line of the summary.
pub async fn add_evaluations(cluster: &Cluster, recorded: &[String], seed: u64) -> Result<String, Failure> {
    let (operator, base) = (cluster.rest(OPERATOR_KEY), format!("/v1/companies/{AURORA}"));
    for contact_id in recorded {
        until("a transcript", async || {
            let read = operator
                .get(&format!("{base}/contacts/{contact_id}/recording/transcript?recording=1"))
                .await?;
            let state = text(&read, "state");
            (state == "TRANSCRIPT_STATE_READY").then_some(()).ok_or_else(|| Failure::new(state))
        })
        .await?;
    }
    draw(&operator).await?;
    let scored = score_open(&operator, &mut Rng(seed)).await?;
    // The visitor's agent keeps its own appeals.
    let others = scored.iter().filter(|it| text(it, "agent_id") != VISITOR);
    let Some(worst) = others.min_by_key(|it| (unrecorded(it), int(field(it, "score"), "basis_points")))
    else {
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
        "toMs": (unix_ms() + 7 * DAY_MS).to_string(), "qualityFloorBasisPoints": 7_000,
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
            draw(&operator).await?;
            score_open(&operator, &mut chance).await
        };
        if let Err(failure) = Box::pin(round).await {
            say(&format!("no calls were scored: {failure}"));
        }
    }
}

fn unrecorded(evaluation: &Value) -> bool {
    int(evaluation, "recording_count") == 0
}

/// Releases the sampled evaluations, and returns them. The oldest recorded calls stay open: the visitor may be scoring one.
async fn score_open(operator: &Rest, chance: &mut Rng) -> Result<Vec<Value>, Failure> {
    let open = operator.get(&format!("/v1/assignments?companyId={AURORA}")).await?;
    let assigned =
        list(&open, "evaluations").iter().filter(|it| text(it, "state") == "EVALUATION_STATE_ASSIGNED");
    let mut sampled = Vec::new();
    for it in assigned.filter(|it| text(it, "target").is_empty()) {
        let path = format!(
            "/v1/companies/{AURORA}/contacts/{}/assignments/{}",
            text(it, "contact_id"),
            text(it, "evaluation_id")
        );
        sampled.push((operator.get(&path).await?["evaluation"].take(), path));
    }
    sampled.sort_by_key(|(it, _)| (text(it, "agent_id") == VISITOR, unrecorded(it)));
    let mut scored = Vec::new();
    for (it, path) in sampled.iter().skip(LEFT_OPEN_COUNT) {
        let questions = list(field(it, "form"), "groups").iter().flat_map(|it| list(it, "questions"));
        let of_visitor = text(it, "agent_id") == VISITOR;
        let answer = |question: &Value| {
            let best = int(question, "point_count_max");
            let points = match (text(question, "answer"), text(question, "critical")) {
                // The visitor's agent passes, and has an answer to appeal.
                _ if of_visitor => best - 2 * i64::from(text(question, "key") == "listened"),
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
