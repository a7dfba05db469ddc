//! A predictive campaign on a real cluster: sipp plays the carrier with all leads, and each agent's phone.

use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};
use trunkline_model::kernel::Rng;
use trunkline_rig::http::{Rest, int, list, text};
use trunkline_rig::sipp::{Phone, Sipp};
use trunkline_rig::{Cluster, ClusterGuard, Failure, Shape, clear, until, within};

use super::carrier::{self, CarrierCall};
use super::voice::Voice;
use crate::plan::OPERATOR_KEY;

pub const CAMPAIGN: &str = "/v1/companies/cmp_survey/campaigns/cpg_survey";
/// The ranges of a thousand numbers each that Germany reserves for fiction.
const RANGES: [&str; 5] = ["+493023125", "+496990009", "+494066969", "+492214710", "+498999998"];
pub const LEAD_COUNT_MAX: usize = RANGES.len() * 1_000;
const CODEC: (&str, u8) = ("PCMU", 0);

#[derive(Debug, Clone, Copy)]
pub struct Size {
    /// Leads, at most [`LEAD_COUNT_MAX`].
    pub lead_count: usize,
    pub agent_count: usize,
    pub attempt_count_max: u32,
}

pub struct CampaignFloor {
    pub cluster: ClusterGuard,
    pub rest: Rest,
    pub carriers: Vec<Sipp>,
    pub voices: Vec<Voice>,
    phones: Vec<Sipp>,
    size: Size,
}

fn document(size: Size, carriers: &[Sipp]) -> String {
    let trunks = carriers
        .iter()
        .enumerate()
        .map(|(nth, it)| format!("{{ id: trk_{nth}, address: '127.0.0.1:{}' }}", it.port));
    let (trunks, attempts) = (trunks.collect::<Vec<_>>().join(", "), size.attempt_count_max);
    let mut text = format!(
        "
operator: {{ id: opr_bench, name: Bench, time_zone: Europe/Berlin, rule_sets: [{{ id: rul_any }}], trunks: [{trunks}] }}
api_keys: [{{ name: bench, key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a }}]
skills: [{{ id: skl_voice, name: Voice }}]
companies:
  - id: cmp_survey
    name: Survey
    service_level_threshold: 20s
    queues: [{{ id: que_survey, name: Survey, required_skills: [skl_voice], offer_timeout: 15s, wrap_up: 1s, miss_count_max: 0 }}]
    campaigns:
      - id: cpg_survey
        queue: que_survey
        purpose: survey
        mode: predictive
        caller_id: '+491713920000'
        ring: 3s
        attempts: {attempts}
        retry: {{ busy: 1s, unanswered: 1s, abandoned: 1s, failed: 1s }}
        abandoned_max: 3 %
        abandon_prompt: beep
        lines: 200
        per_second: 50
    contracts:
      - id: ctr_survey
        version: 1
        prices:
          - {{ name: attempts, measure: attempts, price: 0.02 EUR each }}
          - {{ name: reached, measure: reached, price: 0.50 EUR each }}
          - {{ name: talk, measure: contact_time, counts: [talk], price: 0.60 EUR per minute, first_increment: 1ms, increment: 1ms }}
agents:
"
    );
    for it in 0..size.agent_count {
        // Writing to a String cannot fail.
        let _ = writeln!(
            text,
            "  - {{ id: agt_{it}, name: Agent {it}, skills: [skl_voice], sip_user: '1{it:03}', sip_password: bench-1{it:03} }}"
        );
    }
    text
}

/// Half of the calls are answered, and last 4.5 or 6 s, which is longer than an abandoned call. The others are busy or ring out.
fn carrier_plan(seed: u64) -> String {
    let mut random = Rng(seed);
    let line = |_| match (random.percent(50), random.percent(50)) {
        (true, short) => format!("0;2;{}\n", if short { 2 } else { 3 }),
        (false, busy) => format!("{};0;0\n", if busy { 1 } else { 2 }),
    };
    (0..1_000).map(line).collect()
}

impl CampaignFloor {
    /// Starts a cluster in an emptied directory, with agents that are ready, and starts the campaign.
    pub async fn start(dir: &Path, program: &Path, shape: Shape, size: Size) -> Result<Self, Failure> {
        clear(dir)?;
        std::fs::create_dir_all(dir)?;
        let cluster = Cluster::make(&dir.join("data"), program, shape).await?.hold();
        if shape.brokers > 0 {
            // Leads need a key store, which only the embedded log has by default. The timeout ends the calls of a trunk that has died.
            let (keys, master_key) = (cluster.dir.join("keys"), cluster.dir.join("master.keys"));
            std::fs::create_dir(&keys)?;
            std::fs::write(&master_key, "5a".repeat(32))?;
            let more = format!(
                "\n[key_store]\nplace = \"file://{}\"\nmaster_key_file = \"{}\"\n\n[media]\nmedia_timeout_ms = 5000\n",
                keys.display(),
                master_key.display()
            );
            let settings = cluster.dir.join("trunkline.toml");
            std::fs::write(&settings, std::fs::read_to_string(&settings)? + &more)?;
        }
        cluster.up().await?;
        let mut carriers = Vec::new();
        for nth in 1..=2 {
            let carrier =
                Phone { user: "carrier", password: "", codec: CODEC, plan: &carrier_plan(nth), site: None };
            carriers.push(carrier.listen(&dir.join(format!("carrier-{nth}"))).await?);
        }
        let file = dir.join("operator.yaml");
        std::fs::write(&file, document(size, &carriers))?;
        cluster
            .trunkline()
            .demand(&["apply", "-f", &file.to_string_lossy(), "--author", "bench", "--yes"])
            .await?;
        let rest = cluster.rest(OPERATOR_KEY);
        let mut floor = Self { cluster, rest, carriers, voices: Vec::new(), phones: Vec::new(), size };
        for agent in 0..size.agent_count {
            floor.seat(&dir.join(format!("agent-{agent}")), agent).await?;
        }
        let numbers = RANGES.iter().flat_map(|range| (0..1_000).map(move |it| format!("{range}{it:03}")));
        let leads: Vec<Value> =
            numbers.take(size.lead_count).map(|it| json!({ "values": { "phone": it } })).collect();
        let switch =
            async || floor.rest.post(&format!("{CAMPAIGN}/switch"), &json!({ "running": true })).await;
        until("the dialler knows the campaign", switch).await?;
        for part in leads.chunks(200) {
            floor
                .rest
                .post(&format!("{CAMPAIGN}/leads"), &json!({ "leads": part }))
                .await
                .map_err(Failure::new)?;
        }
        Ok(floor)
    }

    async fn seat(&mut self, dir: &Path, agent: usize) -> Result<(), Failure> {
        let (voice, user) = (Voice::open().await?, format!("1{agent:03}"));
        let phone = Phone {
            user: &user,
            password: &format!("bench-{user}"),
            codec: CODEC,
            plan: "0;0;4\n",
            site: None,
        };
        let sipp = phone.listen_with(dir, Some(voice.port)).await?;
        phone.register(dir, &self.cluster.sip_for(agent), sipp.port).await?;
        for verb in ["signIn", "goReady"] {
            until(verb, async || self.rest.post(&format!("/v1/agents/agt_{agent}:{verb}"), &json!({})).await)
                .await?;
        }
        self.voices.push(voice);
        self.phones.push(sipp);
        Ok(())
    }

    /// Waits until no lead waits or is being called.
    ///
    /// # Errors
    /// When that takes longer than `limit`.
    pub async fn finished(&self, limit: Duration) -> Result<(), Failure> {
        within(limit, "the end of the campaign", async || {
            tokio::time::sleep(Duration::from_secs(1)).await;
            let funnel = self.rest.get(&format!("{CAMPAIGN}/funnel")).await.map_err(Failure::new)?;
            let losses = list(&funnel, "steps").iter().flat_map(|it| list(it, "losses"));
            let open: i64 = losses
                .filter(|it| ["not_tried", "to_retry"].contains(&text(it, "name")))
                .map(|it| int(it, "count"))
                .sum();
            if open > 0 {
                return Err(Failure::new(funnel.to_string()));
            }
            let settled = self.facts("campaigns", "AttemptSettled").await?.len();
            let permitted = self.facts("campaigns", "AttemptPermitted").await?.len();
            if settled >= permitted.max(self.size.lead_count) {
                Ok(())
            } else {
                Err(Failure::new(format!("{settled} of {permitted} attempts are settled")))
            }
        })
        .await
    }

    /// The facts of one name, as `trunkline tail --json` prints them.
    pub async fn facts(&self, log: &str, name: &str) -> Result<Vec<Value>, Failure> {
        let lines = self.cluster.trunkline().demand(&["tail", log, "--json", "--name", name]).await?;
        Ok(lines.lines().filter_map(|line| serde_json::from_str(line).ok()).collect())
    }

    /// The calls that the carriers have seen, in order.
    pub fn calls(&self) -> Vec<CarrierCall> {
        let mut calls: Vec<_> =
            self.carriers.iter().flat_map(|it| carrier::calls(&it.timeline(), &it.messages())).collect();
        calls.sort_by_key(|it| it.invited_at);
        calls
    }

    /// What `trunkline verify` finds.
    pub async fn violations(&self) -> Result<Vec<String>, Failure> {
        let verified = self.cluster.trunkline().run(&["verify", "--json"]).await?;
        let checks: Value = serde_json::from_str(&verified.stdout).unwrap_or_default();
        let broken = list(&checks, "checks").iter().flat_map(|it| list(it, "violations"));
        let found = broken.filter_map(Value::as_str).take(5).map(str::to_owned);
        Ok(found
            .chain(
                (verified.code != 0)
                    .then(|| format!("exit code {}: {}", verified.code, verified.stderr.trim())),
            )
            .collect())
    }
}
