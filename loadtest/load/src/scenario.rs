//! The scenario file: which cluster to load, with which contacts, and what it must achieve.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::net::IpAddr;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{CompanyId, PhoneNumber};

use crate::LoadError;
use crate::campaign::LEAD_COUNT_MAX;
use crate::plan::CALL_COUNT_MAX;
use crate::quantity::{Distribution, Percent, SPAN_MAX, Span};
use crate::thresholds::Threshold;
use crate::workload::Workload;

const AGENT_COUNT_MAX: u32 = 100_000;
/// A gateway takes no more from one visitor in a minute.
const VISITOR_MESSAGE_COUNT_MAX: u32 = 30;
/// Calls a second.
const RATE_MAX: f64 = 20_000.0;
/// Of the company's id without `cmp_`. The ids and SIP users of its agents are made from it.
const NAME_BYTES_MAX: usize = 24;
/// The share of their time for which agents may be busy at the highest rate of a capacity search.
const OCCUPANCY_MAX: f64 = 0.9;

/// A load test. `docs/operate/load.md` describes every key.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// The gateway's URL.
    #[serde(default)]
    pub gateway: String,
    /// The SIP addresses of the media nodes, as `host:port`. A name stands for all of its addresses.
    #[serde(default)]
    pub sip: Vec<String>,
    /// The `process.ops_listen` addresses of the cluster's processes, likewise.
    #[serde(default)]
    pub metrics: Vec<String>,
    #[serde(default)]
    pub(crate) local_ip: Option<IpAddr>,
    pub(crate) company: String,
    pub(crate) number: String,
    #[serde(default)]
    pub(crate) cell: u32,
    #[serde(default)]
    pub(crate) agents: u32,
    #[serde(default = "one_second")]
    pub(crate) answer_after: Distribution,
    #[serde(default = "one_minute")]
    pub(crate) talk: Distribution,
    #[serde(default = "one_minute")]
    pub(crate) patience: Distribution,
    #[serde(default = "all")]
    pub(crate) audio: Percent,
    #[serde(default)]
    pub(crate) arrivals: Arrivals,
    #[serde(default)]
    pub(crate) stages: Vec<Stage>,
    #[serde(default)]
    pub(crate) log: Option<CallLog>,
    #[serde(default)]
    pub(crate) capacity: Option<CapacitySearch>,
    #[serde(default)]
    thresholds: BTreeMap<String, String>,
    #[serde(default)]
    pub(crate) seed: u64,
    #[serde(default)]
    pub(crate) chats: Option<ChatLoad>,
    #[serde(default)]
    pub(crate) campaign: Option<CampaignLoad>,
    /// The file as it was written.
    #[serde(skip)]
    pub(crate) text: String,
}

/// Web chats, with agents of their own.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ChatLoad {
    pub agents: u32,
    /// Chats that an agent serves at once.
    pub concurrency: u32,
    /// Of each side, in one chat.
    pub messages: u32,
    pub answer_after: Distribution,
    pub talk: Distribution,
    pub patience: Distribution,
    pub stages: Vec<Stage>,
    thresholds: BTreeMap<String, String>,
}

impl Default for ChatLoad {
    fn default() -> Self {
        let (answer_after, talk, patience) = (one_second(), one_minute(), one_minute());
        let (agents, stages, thresholds) = Default::default();
        Self { agents, concurrency: 3, messages: 3, answer_after, talk, patience, stages, thresholds }
    }
}

/// An outbound campaign, which shares the agents of the inbound calls.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct CampaignLoad {
    pub duration: Span,
    pub leads: u64,
    pub mode: DialMode,
    /// The share of the leads that answer.
    pub answered: Percent,
    /// How long the others ring.
    pub ring: Span,
    pub answer_after: Distribution,
    pub talk: Distribution,
    thresholds: BTreeMap<String, String>,
}

impl Default for CampaignLoad {
    fn default() -> Self {
        let (duration, leads, mode, thresholds) = Default::default();
        let (answered, ring) = (Percent(50.0), Span(Duration::from_secs(15)));
        Self {
            duration,
            leads,
            mode,
            answered,
            ring,
            answer_after: one_second(),
            talk: one_minute(),
            thresholds,
        }
    }
}

#[derive(Debug, Clone, Copy, Default, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum DialMode {
    #[default]
    Progressive,
    Predictive,
}

const fn one_second() -> Distribution {
    Distribution::fixed(1)
}

const fn one_minute() -> Distribution {
    Distribution::fixed(60)
}

const fn all() -> Percent {
    Percent(100.0)
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Arrivals {
    #[default]
    Poisson,
    Even,
}

/// A period with a constant rate, or with a linear ramp. Rates are calls a second.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Stage {
    pub duration: Span,
    pub rate: f64,
    #[serde(default)]
    pub ramp_to: Option<f64>,
}

impl Stage {
    pub(crate) fn end_rate(&self) -> f64 {
        self.ramp_to.unwrap_or(self.rate)
    }

    pub(crate) fn call_count(&self) -> f64 {
        self.duration.0.as_secs_f64() * (self.rate + self.end_rate()) / 2.0
    }
}

/// The calls of a real day.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CallLog {
    pub files: Vec<PathBuf>,
    #[serde(default)]
    pub speed: Option<f64>,
    #[serde(default)]
    pub skip: Span,
    #[serde(default)]
    pub duration: Option<Span>,
}

/// The bounds of a search for the highest rate that meets the thresholds.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CapacitySearch {
    pub from: f64,
    pub to: f64,
    pub step: Span,
    #[serde(default = "one_tenth")]
    pub precision: Percent,
    #[serde(default)]
    pub required: Option<f64>,
}

const fn one_tenth() -> Percent {
    Percent(10.0)
}

impl Scenario {
    /// Reads and checks a scenario.
    ///
    /// # Errors
    /// The place and the cause of the first mistake.
    pub fn parse(yaml: &str) -> Result<Self, LoadError> {
        let options = serde_saphyr::options! { coerce_quoted_scalars: true };
        let mut scenario: Self = serde_saphyr::from_str_with_options(yaml, options)
            .map_err(|error| LoadError::Refused(error.to_string()))?;
        let number = PhoneNumber::parse(&scenario.number);
        number.map_err(|error| LoadError::Refused(format!("number: {error}")))?;
        scenario.number.retain(|it| it == '+' || it.is_ascii_digit());
        yaml.clone_into(&mut scenario.text);
        scenario.check().map_err(LoadError::Refused)?;
        Ok(scenario)
    }

    /// The files of the call log, if the scenario replays one.
    pub fn log_files(&self) -> Option<&[PathBuf]> {
        self.log.as_ref().map(|log| log.files.as_slice())
    }

    /// The company's id without `cmp_`.
    pub(crate) fn name(&self) -> &str {
        self.company.strip_prefix("cmp_").unwrap_or(&self.company)
    }

    /// The id of the test company's queue, inbox or other definition, such as `que_load`.
    pub(crate) fn id(&self, prefix: &str) -> String {
        format!("{prefix}_{}", self.name())
    }

    pub(crate) fn workloads(&self) -> impl Iterator<Item = Workload> {
        self.written_thresholds().map(|(workload, _)| workload)
    }

    fn written_thresholds(&self) -> impl Iterator<Item = (Workload, &BTreeMap<String, String>)> {
        let calls = !self.stages.is_empty() || self.log.is_some() || self.capacity.is_some();
        let calls = calls.then_some((Workload::Calls, &self.thresholds));
        let chats = self.chats.as_ref().map(|it| (Workload::Chats, &it.thresholds));
        let campaign = self.campaign.as_ref().map(|it| (Workload::Campaign, &it.thresholds));
        [calls, chats, campaign].into_iter().flatten()
    }

    /// The thresholds of all workloads. Unless the scenario says otherwise, no contact may fail.
    pub(crate) fn thresholds(&self) -> Result<Vec<Threshold>, String> {
        let mut thresholds = Vec::new();
        for (workload, written) in self.written_thresholds() {
            let mut written = written.clone();
            written.entry("failed".to_owned()).or_insert_with(|| "0 %".to_owned());
            for (name, limit) in written {
                let place = |why| format!("{}.{name}: {why}", workload.key("thresholds"));
                thresholds.push(Threshold::parse(workload, &name, &limit).map_err(place)?);
            }
        }
        Ok(thresholds)
    }

    fn check(&self) -> Result<(), String> {
        CompanyId::parse(&self.company).map_err(|error| format!("company: {error}"))?;
        if self.name().len() > NAME_BYTES_MAX {
            return Err(format!("company: expected at most {NAME_BYTES_MAX} characters after cmp_"));
        }
        let voice = self.workloads().any(|it| it != Workload::Chats);
        check_range("agents", self.agents, u32::from(voice)..=AGENT_COUNT_MAX)?;
        self.chats.as_ref().map_or(Ok(()), ChatLoad::check)?;
        self.campaign.as_ref().map_or(Ok(()), CampaignLoad::check)?;
        if let Some(it) = self.thresholds()?.iter().find(|it| it.needs_audio() && self.audio.0 <= 0.0) {
            return Err(format!("thresholds.{}: no call has audio", it.name));
        }
        let others = self.chats.is_some() || self.campaign.is_some();
        match (self.stages.is_empty(), &self.log, &self.capacity) {
            (true, None, None) if others && self.thresholds.is_empty() => Ok(()),
            (true, None, None) if others => {
                Err("thresholds: there are no inbound calls; put them under `chats` or `campaign`".to_owned())
            }
            (_, _, Some(_)) if others => {
                Err("capacity: a search plays no `chats` and no `campaign`".to_owned())
            }
            (false, None, None) => check_stages("stages", &self.stages),
            (true, Some(log), None) if log.files.is_empty() => Err("log.files: expected a file".to_owned()),
            (true, Some(log), None) => match log.speed {
                Some(speed) if !(0.1..=10_000.0).contains(&speed) => {
                    Err("log.speed: expected 0.1 to 10000".to_owned())
                }
                _ => Ok(()),
            },
            (true, None, Some(search)) => self.check_capacity(search),
            _ => Err("expected exactly one of `stages`, `log` and `capacity`".to_owned()),
        }
    }

    fn check_capacity(&self, search: &CapacitySearch) -> Result<(), String> {
        if !(0.01..=RATE_MAX).contains(&search.from) || !(search.from..=RATE_MAX).contains(&search.to) {
            return Err(format!("capacity: expected 0.01 <= from <= to <= {RATE_MAX} calls a second"));
        }
        if search.precision.0 < 1.0 {
            return Err("capacity.precision: expected at least 1 %".to_owned());
        }
        if search.required.is_some_and(|rate| !(0.0..=search.to).contains(&rate)) {
            return Err("capacity.required: expected at most `to`".to_owned());
        }
        if !self.thresholds.keys().any(|name| name.starts_with("ring_") || name.starts_with("wait_")) {
            return Err(
                "thresholds: a capacity search needs a limit on waiting, as `ring_p99: 1s`".to_owned()
            );
        }
        // With too few agents the search would find their limit, and report it as the cluster's.
        let busy = (self.talk.mean() + self.answer_after.mean()).as_secs_f64();
        let needed = (search.to * busy / OCCUPANCY_MAX).ceil();
        if f64::from(self.agents) < needed {
            let rate = search.to;
            return Err(format!(
                "agents: {rate} calls a second need {needed} agents; add some, or shorten `talk`"
            ));
        }
        let seconds = search.step.0.as_secs_f64();
        check_count("capacity.step", search.from * seconds)?;
        check_count("capacity.step", search.to * seconds)
    }
}

impl ChatLoad {
    fn check(&self) -> Result<(), String> {
        check_range("chats.agents", self.agents, 1..=AGENT_COUNT_MAX)?;
        check_range("chats.concurrency", self.concurrency, 1..=25)?;
        check_range("chats.messages", self.messages, 1..=VISITOR_MESSAGE_COUNT_MAX)?;
        check_stages("chats.stages", &self.stages)
    }
}

impl CampaignLoad {
    fn check(&self) -> Result<(), String> {
        if self.duration.0.is_zero() {
            return Err("campaign.duration: expected how long it dials, as 10m".to_owned());
        }
        if !(1..=120).contains(&self.ring.0.as_secs()) || self.ring.0.subsec_nanos() != 0 {
            return Err("campaign.ring: expected whole seconds, from 1s to 2m".to_owned());
        }
        check_range("campaign.leads", self.leads, 1..=LEAD_COUNT_MAX)
    }
}

fn check_range<T: PartialOrd + Display>(key: &str, value: T, range: RangeInclusive<T>) -> Result<(), String> {
    range
        .contains(&value)
        .then_some(())
        .ok_or_else(|| format!("{key}: expected {} to {}", range.start(), range.end()))
}

fn check_stages(key: &str, stages: &[Stage]) -> Result<(), String> {
    for (index, stage) in stages.iter().enumerate() {
        check_range(&format!("{key}[{index}].rate"), stage.rate, 0.0..=RATE_MAX)?;
        check_range(&format!("{key}[{index}].ramp_to"), stage.end_rate(), 0.0..=RATE_MAX)?;
    }
    if stages.iter().map(|it| it.duration.0).sum::<Duration>() > SPAN_MAX {
        return Err(format!("{key}: expected at most 168h in all"));
    }
    check_count(key, stages.iter().fold(0.0, |sum, it| sum + it.call_count()))
}

fn check_count(key: &str, count: f64) -> Result<(), String> {
    match (1.0..=CALL_COUNT_MAX as f64).contains(&count) {
        true => Ok(()),
        false => Err(format!("{key}: this makes {count:.0} contacts, expected 1 to {CALL_COUNT_MAX}")),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) const CAMPAIGN: &str = "campaign: {duration: 1m, leads: 5}";
    pub(crate) const STAGE: &str = "stages: [{duration: 10s, rate: 1}]";

    pub(crate) fn parse(rest: &str) -> Result<Scenario, LoadError> {
        Scenario::parse(&format!("company: cmp_load\nnumber: \"+49 30 23125 999\"\nagents: 2\n{rest}\n"))
    }

    #[test]
    fn a_mistake_is_refused_with_its_place_and_cause() {
        let search = "capacity: {from: 1, to: 10, step: 10s}";
        for (rest, expected) in [
            (String::new(), "expected exactly one of"),
            (format!("{STAGE}\n{search}"), "expected exactly one of"),
            (format!("{STAGE}\ntalc: 5s"), "talc"),
            (format!("{STAGE}\ntalk: long"), "`long` is not a duration"),
            (format!("{STAGE}\ntalk: 9s-3s"), "ends before it begins"),
            (format!("{STAGE}\naudio: 101 %"), "is not a percentage"),
            (format!("{STAGE}\nthresholds: {{setup: 1s}}"), "thresholds.setup: expected failed,"),
            (format!("{STAGE}\nthresholds: {{failed: 1s}}"), "thresholds.failed: `1s` is not a percentage"),
            (format!("{STAGE}\naudio: 0 %\nthresholds: {{silence_max: 1s}}"), "no call has audio"),
            ("stages: [{duration: 1s, rate: -1}]".to_owned(), "stages[0].rate: expected 0 to"),
            ("stages: [{duration: 1s, rate: 0}]".to_owned(), "this makes 0 contacts"),
            ("stages: [{duration: 24h, rate: 1000}]".to_owned(), "this makes 86400000 contacts"),
            ("log: {files: [a], speed: 0}".to_owned(), "log.speed"),
            (search.to_owned(), "needs a limit on waiting"),
            (format!("{search}\ntalk: 7s\nthresholds: {{ring_p99: 1s}}"), "10 calls a second need 89 agents"),
            (format!("chats: {{{STAGE}}}"), "chats.agents: expected 1 to"),
            ("chats: {agents: 1}".to_owned(), "chats.stages: this makes 0 contacts"),
            (format!("chats: {{agents: 1, messages: 0, {STAGE}}}"), "chats.messages: expected 1 to"),
            (
                format!("chats: {{agents: 1, thresholds: {{audio_loss: 1 %}}, {STAGE}}}"),
                "chats.thresholds.audio_loss: expected",
            ),
            (format!("{STAGE}\nthresholds: {{delivery_p99: 1s}}"), "thresholds.delivery_p99: expected"),
            ("campaign: {leads: 5}".to_owned(), "campaign.duration: expected"),
            ("campaign: {duration: 1m}".to_owned(), "campaign.leads: expected 1 to"),
            (format!("{CAMPAIGN}\n{search}"), "a search plays no"),
            (format!("{CAMPAIGN}\nthresholds: {{failed: 1 %}}"), "there are no inbound calls"),
        ] {
            let error = parse(&rest).unwrap_err().to_string();
            assert!(error.contains(expected), "{rest}: {error}");
        }
    }

    #[test]
    fn a_number_may_stand_in_quotes() {
        assert_eq!(parse("campaign: {duration: 1m, leads: '5'}").unwrap().campaign.unwrap().leads, 5);
    }

    #[test]
    fn the_example_scenarios_are_valid() {
        for yaml in [
            include_str!("../scenarios/blended.yaml"),
            include_str!("../scenarios/busy-hour.yaml"),
            include_str!("../scenarios/capacity.yaml"),
            include_str!("../scenarios/replay.yaml"),
        ] {
            assert_eq!(Scenario::parse(yaml).unwrap().number, "+493023125999");
        }
    }
}
