//! Measures how long changes of a large configuration take, and what they do to the calls that arrive meanwhile.
//!
//! A small cluster grows to its full size with one revision. Each added agent also has a sign-in. Desks and a floor are open only in the last case.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use std::time::Instant;

use serde_json::{Value, json};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::access_service_client::AccessServiceClient;
use trunkline_directory_api::v1::configuration_service_client::ConfigurationServiceClient;
use trunkline_rig::{Bar, BenchVerdict, Cluster, Failure, Shape, clear, spread};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::cells::{document, ratio, staff};
use super::hops::{self, OfferTimeline};
use super::{Case, PAUSE, Records, Stage, cast, say, stamping};
use crate::Paths;
use crate::raft::desks::Desks;

const CELL_COUNT: usize = 8;
/// The agents of the small cluster.
const FIRST_AGENT_COUNT: usize = 800;
const FILE_AGENT_COUNT: usize = 5_000;
/// How long calls arrive in each round.
const ROUND_SECONDS: usize = 25;
const CHANGE_COUNT: usize = 5;
const P50_US_MAX: f64 = 10_000.0;

/// The options of the benchmark.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// The agents of all cells together.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1_000..))]
    agents: u32,
    /// New calls a second. A fifth of them arrive while a document is applied, which takes a core of its own.
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u16).range(5..))]
    rate: u16,
}

/// # Errors
/// When the cluster does not come up, or refuses a change.
pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let (agent_count, rate) = (options.agents as usize, usize::from(options.rate));
    clear(&paths.dir)?;
    std::fs::create_dir_all(paths.dir.join("data"))?;
    let dir = paths.dir.canonicalize()?;
    let _broker = stamping(&dir.join("data/kafka")).await?;
    let shape = Shape { routing: 1, ..Shape::default() };
    let cluster = Cluster::make(&dir.join("data"), &paths.program()?, shape).await?.hold();
    cluster.up().await?;
    cluster
        .trunkline()
        .demand(&["topics", "create", "--replicas", "1", "--cells", &CELL_COUNT.to_string()])
        .await?;
    spread(&cluster, CELL_COUNT, 1).await?;
    let stage = staff(&cluster, (CELL_COUNT, CELL_COUNT), FIRST_AGENT_COUNT).await?;
    let unchanged = async || Ok(Value::Null);
    play(&stage, "warm-up", rate, unchanged()).await?;
    let mut played = vec![play(&stage, "small", rate, unchanged()).await?];
    played.push(play(&stage, "growth", rate / 5, apply(&cluster, &dir, agent_count)).await?);
    cast::sign_in(&cluster.grpc("agent-state"), stage.phones.local, FIRST_AGENT_COUNT + 1..=agent_count)
        .await?;
    played.push(play(&stage, "signed-in", rate / 5, unchanged()).await?);
    played.push(play(&stage, "large", rate, unchanged()).await?);
    played.push(play(&stage, "single-changes", rate, change(&cluster)).await?);
    played.push(play(&stage, "one-more-agent", rate / 5, apply(&cluster, &dir, agent_count + 1)).await?);
    played.push(Box::pin(with_desks(&cluster, &stage, rate, verdict)).await?);

    let mib = |kib: Option<u64>| kib.unwrap_or(0) >> 10;
    let memory =
        cluster.processes.iter().map(|it| (&it.name, [it.memory_kib(), it.memory_kib_max()].map(mib)));
    verdict.report(
        &format!("memory,agents={agent_count}"),
        json!({ "now_and_peak_mib": memory.collect::<BTreeMap<_, _>>() }),
        [],
    );
    let (rung, records) = (stage.phones.close()?, Records::read(&cluster.dir).await?);
    let mut small_p50_us = None;
    for (name, case, changes) in played {
        let calls = hops::join(&records, &rung, name);
        let (failed, ours) = (
            case.call_count.saturating_sub(calls.answered_count),
            hops::spread(calls.ways.iter().map(OfferTimeline::whole)),
        );
        let p50_us = ours.p50_us as f64;
        let latency = ["large", "desks"].contains(&name).then(|| Bar::at_most("p50_us", p50_us, P50_US_MAX));
        verdict.report(
            &format!("{name},agents={agent_count},calls_per_s={}", case.calls_per_s),
            json!({
                "calls": case.call_count, "failed": failed, "ours": ours, "changes": changes,
                "p50_ratio": ratio(p50_us, *small_p50_us.get_or_insert(p50_us)),
            }),
            latency.into_iter().chain([Bar::at_most("failed", failed as f64, 0.0)]),
        );
    }
    cluster.down().await
}

async fn play(
    stage: &Stage,
    name: &'static str,
    rate: usize,
    changes: impl Future<Output = Result<Value, Failure>>,
) -> Result<(&'static str, Case, Value), Failure> {
    say(name);
    let case = Case::new(rate, (rate * ROUND_SECONDS).next_multiple_of(CELL_COUNT), 1, None);
    let (changed, mut call_count) = (std::cell::Cell::new(false), 0);
    // The last round begins after the changes, which the other services fold later than directory.
    let calls = async {
        loop {
            let last = changed.get();
            stage.place(case, &format!("{name}-{call_count}-")).await?;
            call_count += case.call_count;
            if last {
                return Ok(());
            }
        }
    };
    let changes = async { changes.await.inspect(|_| changed.set(true)) };
    let (changes, ()) = futures::future::try_join(Box::pin(changes), Box::pin(calls)).await?;
    Ok((name, Case { call_count, ..case }, changes))
}

/// Calls arrive during the desks' second heartbeats: only the first ones are logged.
async fn with_desks(
    cluster: &Cluster,
    stage: &Stage,
    rate: usize,
    verdict: &mut BenchVerdict,
) -> Result<(&'static str, Case, Value), Failure> {
    let connect =
        || AgentStateClient::new(&cluster.grpc("agent-state"), IdGenerator::system(Clock::system()));
    let mut desks = Desks::lease(connect).await?;
    desks.open().await;
    let first = desks.work().await;
    let (played, later) = tokio::join!(play(stage, "desks", rate, async { Ok(Value::Null) }), desks.work());
    for (case, failed) in [("first-heartbeats", first), ("later-heartbeats", later)] {
        verdict.report(case, json!({}), failed.map(|(figure, count)| Bar::at_most(figure, count, 0)));
    }
    played
}

/// Times `trunkline apply`, which plans first.
async fn apply(cluster: &Cluster, dir: &Path, agent_count: usize) -> Result<Value, Failure> {
    std::fs::create_dir_all(dir.join("agents"))?;
    let mut byte_count = 0;
    for first in (FIRST_AGENT_COUNT + 1..=agent_count).step_by(FILE_AGENT_COUNT) {
        let (mut agents, mut people) = ("agents:\n".to_owned(), "people:\n".to_owned());
        for n in (first..=agent_count).take(FILE_AGENT_COUNT) {
            let cell = n % CELL_COUNT;
            // Writing to a String cannot fail.
            let _ = writeln!(
                agents,
                "  - {{ id: agt_{n}, name: Agent {n}, cell: {cell}, skills: [skl_voice], sip_user: \"{n}\", sip_password: bench-{n} }}"
            );
            let _ =
                writeln!(people, "  - {{ login: agent-{n}, name: Agent {n}, role: agent, agent: agt_{n} }}");
        }
        byte_count += agents.len() + people.len();
        std::fs::write(dir.join(format!("agents/{first}.yaml")), agents + &people)?;
    }
    let path = dir.join("operator.yaml").display().to_string();
    std::fs::write(&path, document((CELL_COUNT, CELL_COUNT), FIRST_AGENT_COUNT) + "include: [agents]\n")?;
    let began = Instant::now();
    cluster.trunkline().demand(&["apply", "-f", &path, "--author", "bench"]).await?;
    Ok(json!({ "apply_ms": began.elapsed().as_millis(), "document_mib": byte_count >> 20 }))
}

/// Times what a working day brings: a person is added, and a supervisor changes an agent's skill.
async fn change(cluster: &Cluster) -> Result<Value, Failure> {
    let channel = grpc::channel_with_deadline(&cluster.grpc("directory")[0], grpc::REQUEST_TIME_MAX);
    let (mut access, mut portal) =
        (AccessServiceClient::new(channel.clone()), ConfigurationServiceClient::new(channel));
    let (mut person_ms, mut skill_ms) = (Vec::new(), Vec::new());
    for n in 1..=CHANGE_COUNT {
        tokio::time::sleep(2 * PAUSE).await;
        let (began, agent_id) = (Instant::now(), format!("agt_{n}"));
        let person = pb::AdmitPersonRequest {
            subject: format!("corp:{n}"),
            login: format!("agent-{n}"),
            name: format!("Agent {n}"),
            role: pb::Role::Agent.into(),
            agent_id: agent_id.clone(),
            ..Default::default()
        };
        access.admit_person(person).await.map_err(Failure::new)?;
        person_ms.push(began.elapsed().as_millis());
        tokio::time::sleep(2 * PAUSE).await;
        let began = Instant::now();
        let skill = pb::ChangeAgentSkillsRequest {
            agent_ids: vec![agent_id],
            skills: vec![pb::AgentSkill { skill_id: "skl_voice".to_owned(), level: 2 }],
            author: "bench".to_owned(),
            ..Default::default()
        };
        portal.change_agent_skills(skill).await.map_err(Failure::new)?;
        skill_ms.push(began.elapsed().as_millis());
    }
    Ok(json!({ "person_ms": person_ms, "skill_ms": skill_ms }))
}
