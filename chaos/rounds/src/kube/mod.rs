//! Rounds against an installed release, through kubectl. They are judged by the invariants of `trunkline verify`, and by what
//! the callers of `trunkline load` experienced.

mod callers;
mod injection;
mod release;

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Instant;

use serde_json::json;
use trunkline_load::report::Summary;
use trunkline_rig::{Failure, interrupted};

use self::callers::LoadPod;
use self::injection::Injection;
use self::release::{Release, items, text};
use crate::judge::{HEAD, SILENCE_MS_MAX};

/// Calls that are completed before the fault, and again after the recovery.
const CALL_COUNT: u64 = 3;

#[derive(Debug, clap::Args)]
pub struct KubeArgs {
    /// The rounds: names from the last line of `list`, `all`, or files with a manifest that is applied for 40 s.
    #[arg(required = true)]
    names: Vec<String>,
    #[command(flatten)]
    release: Release,
    /// The longest silence that a conversation may have, in ms, unless the round hits a media node.
    #[arg(long, default_value_t = SILENCE_MS_MAX)]
    silence_ms_max: i64,
}

/// The names of the rounds that can be aimed at a release.
pub fn names() -> Vec<String> {
    Injection::all().map(|it| it.name()).collect()
}

fn choose(names: &[String]) -> Result<Vec<Injection>, Failure> {
    let mut chosen = Vec::new();
    for name in names {
        let before = chosen.len();
        chosen.extend(Injection::all().filter(|it| name == "all" || it.name() == *name));
        if chosen.len() == before && Path::new(name).is_file() {
            chosen.push(Injection::Manifest(name.into()));
        }
        if chosen.len() == before {
            return Err(Failure::new(format!(
                "{name} is no file and no round for a release: {}",
                self::names().join(", ")
            )));
        }
    }
    Ok(chosen)
}

/// Runs the rounds; returns whether every promise held in all of them.
pub async fn run(args: KubeArgs) -> Result<bool, Failure> {
    let (injections, release) = (choose(&args.names)?, &args.release);
    release.settled().await?;
    let pod = LoadPod::create(release).await?;
    let (mut rows, mut failed_count, mut failure) = (Vec::new(), 0, None);
    for injection in &injections {
        let mut targets = Vec::new();
        let played = tokio::select! {
            biased;
            () = interrupted() => Err(Failure::new("interrupted")),
            played = Box::pin(play(&args, &pod, injection, &mut targets)) => played,
        };
        match played {
            Ok((passed, row)) => {
                failed_count += usize::from(!passed);
                rows.push(row);
            }
            Err(error) => {
                injection.heal(release, &targets).await.unwrap_or_else(|error| eprintln!("chaos: {error}"));
                failure = Some(error);
                break;
            }
        }
    }
    let deleted = pod.delete(release).await;
    println!("{HEAD}");
    rows.iter().for_each(|row| println!("{row}"));
    failure.map_or(deleted, Err)?;
    println!("{} passed, {failed_count} failed", rows.len() - failed_count);
    Ok(failed_count == 0)
}

/// Plays one round, prints its line of JSON, and returns its verdict and its row of the table.
async fn play(
    args: &KubeArgs,
    pod: &LoadPod,
    injection: &Injection,
    targets: &mut Vec<release::Pod>,
) -> Result<(bool, String), Failure> {
    let (release, began, name) = (&args.release, Instant::now(), injection.name());
    let known_violations = violations(release).await?;
    // Before the first `--setup` the company has no report.
    let answered_before = answered(release, &pod.company).await.unwrap_or(0);
    let mut callers = pod.call(release).await?;
    if !callers.reach(release, |it| it.completed >= CALL_COUNT && it.talking > 0).await {
        let report = callers.finish(release).await?;
        return Err(Failure::new(format!("no calls are served even before the fault:\n{}", report.text())));
    }
    *targets = injection.targets(release, &release.settled().await?).await?;
    let up_count = callers.progress().waiting + callers.progress().talking;
    injection.inflict(release, targets).await?;
    injection.heal(release, targets).await?;

    let mut failed: Vec<(&str, String)> = Vec::new();
    if let Err(error) = release.until(async || release.settled().await).await {
        failed.push(("everything is as before", error.to_string()));
    }
    // Even if all calls that are up now are completed, some later ones must be too.
    let now = callers.progress();
    if !callers
        .reach(release, |it| it.completed >= now.completed + now.waiting + now.talking + CALL_COUNT)
        .await
    {
        failed.push(("calls are served afterwards", format!("{:?}", callers.progress())));
    }
    let report = callers.finish(release).await?;
    let summary = &report.summary;
    failed.extend(judge_calls(summary, injection.hits_media().then_some(up_count), args.silence_ms_max));
    let counted = async || match answered(release, &pod.company).await?.saturating_sub(answered_before) {
        count if count >= summary.completed => Ok(()),
        count => {
            Err(Failure::new(format!("{} calls were completed, and reports have {count}", summary.completed)))
        }
    };
    if let Err(error) = release.until(counted).await {
        failed.push(("reports count every call", error.to_string()));
    }
    let found: Vec<String> = violations(release).await?.difference(&known_violations).cloned().collect();
    if !found.is_empty() {
        failed.push(("the invariants hold", found.join("; ")));
    }

    let (seconds, passed, calls) = (began.elapsed().as_secs(), failed.is_empty(), summary.calls);
    let hit: Vec<&str> = targets.iter().map(|it| it.name.as_str()).collect();
    let promises: Vec<_> =
        failed.iter().map(|(promise, found)| json!({"promise": promise, "found": found})).collect();
    let line = json!({
        "round": name, "pass": passed, "seconds": seconds, "hit": hit, "calls_up": up_count, "calls": calls,
        "figures": summary, "earlier_violations": known_violations.len(), "failed": promises,
    });
    println!("{line}");
    let silence = summary.silence_ms.map_or(0.0, |it| it.max);
    let verdict = if passed { "ok" } else { "FAILED" };
    let remarks: Vec<String> = failed.iter().map(|(promise, found)| format!("{promise}: {found}")).collect();
    let row = format!(
        "{name:<28} {seconds:>7} {calls:>6} {up_count:>6} {silence:>11.0} {:>7} {verdict:>8}  {}",
        0,
        remarks.join("; ")
    );
    Ok((passed, row.trim_end().to_owned()))
}

/// The promises to callers that did not hold. `harmed_count` is the number of calls that were up when a media node was hit.
fn judge_calls(
    summary: &Summary,
    harmed_count: Option<u64>,
    silence_ms_max: i64,
) -> Vec<(&'static str, String)> {
    let mut failed = Vec::new();
    if summary.failed > harmed_count.unwrap_or(0) {
        failed.push(("no call fails", format!("{:?}", summary.failures)));
    }
    if summary.abandoned > 0 {
        failed.push(("every caller reaches an agent", format!("{} gave up", summary.abandoned)));
    }
    let silence_ms = summary.silence_ms.map_or(0.0, |it| it.max);
    if harmed_count.is_none() && silence_ms > silence_ms_max as f64 {
        failed.push(("conversations go on", format!("a party heard nothing for {silence_ms:.0} ms")));
    }
    failed
}

/// The violations in the release's logs. A cluster with a history may have some before the first round.
async fn violations(release: &Release) -> Result<BTreeSet<String>, Failure> {
    let verified = release.trunkline(&["verify"]).await?;
    Ok(items(&verified["checks"]).flat_map(|it| items(&it["violations"])).map(text).collect())
}

/// The calls that reports count as answered from last year to next year, so that no round crosses the period's end.
async fn answered(release: &Release, company: &str) -> Result<u64, Failure> {
    let year = 1970 + trunkline_rig::unix_ms() / 31_556_952_000;
    let report =
        release.trunkline(&["report", company, &format!("--period={}..{}", year - 1, year + 1)]).await?;
    Ok(report["total"]["answered_count"].as_u64().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use trunkline_load::report::Percentiles;

    use super::*;

    #[test]
    fn only_a_fault_of_a_media_node_excuses_the_calls_that_were_up() {
        let silence_ms = Some(Percentiles { p50: 20.0, p95: 20.0, p99: 20.0, max: 3_000.0 });
        let summary = Summary { calls: 40, completed: 38, failed: 2, silence_ms, ..Summary::default() };
        let broken =
            |harmed| -> Vec<&str> { judge_calls(&summary, harmed, 1_500).iter().map(|it| it.0).collect() };
        assert_eq!(broken(None), ["no call fails", "conversations go on"]);
        assert_eq!(broken(Some(1)), ["no call fails"]);
        assert_eq!(broken(Some(2)), [""; 0]);
    }

    #[test]
    fn rounds_that_a_release_cannot_have_are_refused() {
        let chosen = |name: &str| choose(&[name.to_owned()]).ok().map(|it| it.len());
        assert_eq!((chosen("kill-media"), chosen("drain-node")), (Some(1), Some(1)));
        assert_eq!((chosen("kill-all-brokers"), chosen("forget-reporting")), (None, None));
    }
}
