//! Runs a predictive campaign against sipp. Compares its report and its invoice with a recount of sipp's logs, and measures the
//! time from a lead's answer until audio has gone from the agent to the lead and back.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use trunkline_loadtest::campaign::carrier::{CarrierCall, called_twice_at_once};
use trunkline_loadtest::campaign::floor::{CAMPAIGN, CampaignFloor, LEAD_COUNT_MAX, Size};
use trunkline_rig::http::{field, int, list, text};
use trunkline_rig::{Bar, BenchVerdict, Failure, Shape, within};

use crate::Paths;

/// The bar for the time from answer to audio at the 99th percentile, in ms.
const AUDIO_MS_MAX: i64 = 200;
/// How far the invoice's talk time may be from sipp's, on average per conversation, in ms.
const TALK_OFF_MS_MAX: i64 = 100;
/// The prices of the contract, in millionths of a euro.
const ATTEMPT_MICROS: i64 = 20_000;
const REACHED_MICROS: i64 = 500_000;

/// The size of a run.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// How many leads are called, each once. There is an agent for every 25 of them, and at least 5.
    #[arg(long, default_value_t = 2_000, value_parser = clap::value_parser!(u16).range(10..=LEAD_COUNT_MAX as i64))]
    pub leads: u16,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let lead_count = usize::from(options.leads);
    let size = Size { lead_count, agent_count: (lead_count / 25).max(5), attempt_count_max: 1 };
    let floor = CampaignFloor::start(&paths.dir, &paths.program()?, Shape::ONE_PROCESS, size).await?;
    let began = Instant::now();
    floor.finished(Duration::from_secs(60 + 10 * (lead_count / size.agent_count) as u64)).await?;
    let (seconds, calls) = (began.elapsed().as_secs(), floor.calls());

    let (twice, violations) = (called_twice_at_once(&calls), floor.violations().await?);
    let line = json!({
        "leads": lead_count, "agents": size.agent_count, "seconds": seconds, "calls": calls.len(),
        "called_twice_at_once": twice.len(), "violations": violations,
    });
    let bars = [
        Bar::holds("each lead is called once", calls.len() == lead_count),
        Bar::at_most("called_twice_at_once", twice.len(), 0),
        Bar::at_most("violations", violations.len(), 0),
    ];
    verdict.report("calls", line, bars);

    let mut recount: BTreeMap<&str, i64> = BTreeMap::new();
    calls.iter().for_each(|call| *recount.entry(call.outcome()).or_default() += 1);
    let compliance = floor.rest.get(&format!("{CAMPAIGN}/compliance")).await.map_err(Failure::new)?;
    let outcomes = list(&compliance, "outcomes").iter().map(|it| (text(it, "name"), int(it, "count")));
    let reported: BTreeMap<&str, i64> = outcomes.filter(|it| it.0 != "not_placed").collect();
    let rate = int(field(&compliance, "total"), "abandoned_basis_points");
    let line = json!({ "sipp": recount, "reported": reported, "abandoned_basis_points": rate });
    let bars = [
        Bar::holds("the report equals sipp's log", recount == reported),
        Bar::at_most("abandoned_basis_points", rate, 300),
    ];
    verdict.report("report", line, bars);

    let conversations = conversations(&floor, &calls).await?;
    let count = |outcome| recount.get(outcome).copied().unwrap_or(0);
    let expected = [
        (calls.len() as i64 - count("abandoned")) * ATTEMPT_MICROS,
        count("connected") * REACHED_MICROS,
        count("connected"),
    ];
    let mut billed = ([0; 3], 0);
    // Billing follows the logs. If it never agrees, the figure shows its last state.
    let _ = within(Duration::from_secs(20), "the invoice", async || {
        let invoice =
            floor.rest.get("/v1/companies/cmp_survey/invoices/running").await.map_err(Failure::new)?;
        let sum = |price: &str, name| -> i64 {
            let of_price = |line: &&Value| text(line, "line_id").split('/').nth(2) == Some(price);
            list(&invoice, "lines").iter().filter(of_price).map(|line| int(line, name)).sum()
        };
        billed = (
            [sum("attempts", "amount_micros"), sum("reached", "amount_micros"), sum("talk", "item_count")],
            sum("talk", "billed_ms"),
        );
        if billed.0 == expected { Ok(()) } else { Err(Failure::new("it differs")) }
    })
    .await;
    let talk_ms: i64 = conversations.iter().map(|it| it.talk_ms).sum();
    let figures = |[attempts, reached, conversations]: [i64; 3], talk_ms: i64| json!({ "attempts_micros": attempts, "reached_micros": reached, "conversations": conversations, "talk_ms": talk_ms });
    let line = json!({ "sipp": figures(expected, talk_ms), "billed": figures(billed.0, billed.1) });
    let bars = [
        Bar::holds("the invoice equals sipp's log", billed.0 == expected),
        Bar::at_most(
            "the difference of talk_ms",
            (billed.1 - talk_ms).abs(),
            TALK_OFF_MS_MAX * count("connected"),
        ),
    ];
    verdict.report("invoice", line, bars);

    let mut delays: Vec<i64> = conversations.iter().filter_map(|it| it.audio_after_ms).collect();
    delays.sort_unstable();
    let at = |percent: usize| delays.get((delays.len() * percent).div_ceil(100).saturating_sub(1)).copied();
    let silent = conversations.len() - delays.len();
    let line = json!({
        "calls": delays.len(), "silent": silent, "p50_ms": at(50), "p99_ms": at(99), "max_ms": at(100),
    });
    let bars =
        [Bar::at_most("silent", silent, 0), Bar::below("p99_ms", at(99).unwrap_or(i64::MAX), AUDIO_MS_MAX)];
    verdict.report("answer_to_audio", line, bars);
    Ok(())
}

struct Conversation {
    /// From the lead's answer until the agent heard its own voice echoed.
    audio_after_ms: Option<i64>,
    /// From then until the lead hung up.
    talk_ms: i64,
}

/// Pairs the carrier's answers with those in the log by their order. The log only says which agent to listen to.
async fn conversations(floor: &CampaignFloor, calls: &[CarrierCall]) -> Result<Vec<Conversation>, Failure> {
    let mut answers: Vec<(i64, Option<i64>)> =
        calls.iter().filter_map(|it| Some((it.answered_at()?, it.ended_at()))).collect();
    answers.sort_unstable();
    let (mut answered, connected) = (
        floor.facts("contacts", "AttemptAnswered").await?,
        floor.facts("contacts", "ContactConnected").await?,
    );
    answered.sort_by_key(|it| int(it, "occurred_at_ms"));
    let voices: BTreeMap<&str, _> = (connected.iter())
        .filter_map(|fact| {
            let digits = text(fact, "text").split("connected to agt_").nth(1)?.split(' ').next()?;
            Some((text(fact, "stream"), floor.voices.get(digits.parse::<usize>().ok()?)?))
        })
        .collect();
    let conversation = |(fact, (answered_at, ended_at)): (&Value, (i64, Option<i64>))| {
        let (voice, ended_at) = (voices.get(text(fact, "stream"))?, ended_at?);
        let heard_at = voice.echo_from(answered_at).filter(|it| *it < ended_at);
        Some(Conversation {
            audio_after_ms: heard_at.map(|it| it - answered_at),
            talk_ms: ended_at - heard_at.unwrap_or(answered_at),
        })
    };
    Ok(answered.iter().zip(answers).filter_map(conversation).collect())
}
