//! A call log of any supported product as a [`Day`].
//!
//! Assumed, because no call log records it:
//!
//! - a kind of call is a queue, and an agent can serve the kinds it was seen to serve anywhere in the log;
//! - where the log does not tell when an agent was there: from its first conversation of a date to the end of its last, but for
//!   the gaps between two in which a caller whom it could have served waited for more than 30 seconds;
//! - an agent that lets calls ring is away, see [`crate::queue_log`];
//! - between two conversations it takes as long as agents of this log took on average where a caller waited already, and the
//!   gap was no longer than that;
//! - callers who were answered would have waited for longer than they did, as drawn from the Kaplan–Meier estimate of their
//!   kind; and so would queues that send callers away have kept them;
//! - a conversation whose length the log does not tell takes as long as another of its kind, drawn from all of them.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Millis, QueuePlan, Timestamp};

use crate::agents::{Agents, agents};
use crate::content::{LogContent, Outcome};
use crate::day::{Call, Day, End, Queue, Shift};
use crate::files::Files;
use crate::sampling::DurationSampler;
use trunkline_tables::fault::{Fault, Unread};
use trunkline_tables::notation::Notation;
use trunkline_tables::text::Text;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Source {
    /// See [`crate::bank`].
    #[default]
    Bank,
    /// See [`crate::queue_log`].
    QueueLog,
}

/// A log as a day to replay, with the outcomes that it recorded.
#[derive(Debug, Clone, Default)]
pub struct Log {
    pub source: Source,
    /// The day to replay; it spans the whole log.
    pub day: Day,
    /// Which calls have priority.
    pub high: Vec<bool>,
    /// The recorded outcome of each call.
    pub ends: Vec<End>,
    /// The talk time of each call; `None` if the log does not record it.
    pub talks: Vec<Option<Millis>>,
    /// On which date each call counts, as YYMMDD.
    pub dates: Vec<String>,
    /// From the first to the last conversation of each date.
    pub open: Vec<(Timestamp, Timestamp)>,
    /// The presence periods of all agents.
    pub present: Vec<Shift>,
    /// The number of agents whose presence is inferred from their conversations.
    pub inferred_count: usize,
    /// The number of agents who let calls ring out, and are assumed to be away then.
    pub missed_count: usize,
    /// Phone names that were matched to queue members, with the members' names.
    pub joined: Vec<(String, String)>,
    /// Whether its times are absolute instants, such as Unix time, rather than local times.
    pub instants: bool,
    /// Calls that came to no queue.
    pub not_offered: usize,
    /// Queue visits that the log records too incompletely to count; most began before it or ended after it.
    pub cut_off: usize,
    pub unread: Unread,
    /// Repeated rows, which count once.
    pub repeated: usize,
    /// Names of queues or agents that differ in case and punctuation alone, and count as two.
    pub alike: Vec<(String, String)>,
}

/// Pairs of names with the same words.
fn alike<'a>(names: impl Iterator<Item = &'a String>) -> Vec<(String, String)> {
    let mut known: BTreeMap<Vec<String>, &String> = BTreeMap::new();
    let mut alike = Vec::new();
    for name in names {
        let words = name.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty());
        match known.entry(words.map(str::to_lowercase).collect()) {
            Entry::Vacant(place) => _ = place.insert(name),
            Entry::Occupied(other) => alike.push(((*other.get()).clone(), name.clone())),
        }
    }
    alike
}

impl Log {
    /// Reads a log of either format from one or more files in any order. `seed` determines the sampled values.
    ///
    /// # Errors
    /// When a file is not a log, has no readable line, or has an ambiguous value.
    pub fn read(files: &[Text], seed: u64) -> Result<Self, Fault> {
        Self::read_in(files, seed, Notation::default())
    }

    /// As [`Log::read`], for files in a given notation.
    pub fn read_in(files: &[Text], seed: u64, notation: Notation) -> Result<Self, Fault> {
        let mut all = Files::default();
        for file in files {
            all.read(file, notation)?;
        }
        let (unread, repeated) = (std::mem::take(&mut all.unread), all.repeated);
        let Some((source, told)) = all.told() else {
            let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
            return Err(Fault { file: names.join(", "), line: None, reason: "this is empty".to_owned() });
        };
        Ok(Self { source, unread, repeated, ..Self::of(told, seed) })
    }

    fn of(mut told: LogContent, seed: u64) -> Self {
        // A stable sort: calls of the same instant keep the log's order.
        told.calls.sort_by_key(|call| call.at);
        let calls = &told.calls;
        let kinds: BTreeSet<&str> = calls.iter().map(|call| call.kind.as_str()).collect();
        let places: BTreeMap<&str, usize> = kinds.iter().copied().zip(0..).collect();
        let queues =
            kinds.iter().map(|kind| Queue { name: (*kind).to_owned(), skills: vec![(*kind).to_owned()] });
        let Agents { agents, places: numbers, turnaround, present, inferred_count, missed_count } =
            agents(&told);
        let mut log = Self {
            not_offered: told.not_offered,
            cut_off: told.cut_off,
            joined: told.joined.clone(),
            instants: told.instants,
            present,
            inferred_count,
            missed_count,
            ..Self::default()
        };
        log.day = Day {
            queues: queues.collect(),
            agents,
            calls: Vec::new(),
            turnaround,
            plan: QueuePlan::default(),
        };
        let mut open: BTreeMap<&str, (Timestamp, Timestamp)> = BTreeMap::new();
        let mut drawn = DurationSampler::of(calls, seed);
        for call in calls {
            let (waited, talk) = (call.waited, call.talk.as_ref());
            let length = talk.and_then(|talk| talk.length);
            let (patience, exit_after) = match call.outcome {
                Outcome::Answered => {
                    (drawn.patience(&call.kind, waited), drawn.exit_after(&call.kind, waited))
                }
                Outcome::GaveUp => (Some(waited), None),
                Outcome::FlowedOut => (None, Some(waited)),
            };
            log.day.calls.push(Call {
                at: call.at,
                queue: places[call.kind.as_str()],
                priority: 0,
                head_start: call.head_start,
                talk: length.unwrap_or_else(|| drawn.talk(&call.kind)),
                patience,
                exit_after,
            });
            log.high.push(call.high);
            log.dates.push(call.date.clone());
            log.talks.push(length);
            log.ends.push(match call.outcome {
                // The answering agent is not always known.
                Outcome::Answered => End::Answered {
                    agent: talk.map_or(usize::MAX, |talk| numbers[talk.server.as_str()]),
                    waited,
                },
                Outcome::GaveUp => End::Abandoned { waited },
                Outcome::FlowedOut => End::FlowedOut { waited },
            });
            if let Some(talk) = talk {
                let (from, until) = (talk.from, talk.from + length.unwrap_or(Millis::ZERO));
                let hours = open.entry(&call.date).or_insert((from, until));
                *hours = (hours.0.min(from), hours.1.max(until));
            }
        }
        log.open = open.into_values().collect();
        let named = told.serves.values().flatten().chain(calls.iter().map(|call| &call.kind));
        log.alike = alike(named.collect::<BTreeSet<_>>().into_iter());
        log.alike.extend(alike(log.day.agents.iter().map(|agent| &agent.name)));
        log
    }

    /// The calls with recorded values only: one without a recorded conversation has no talk time.
    pub fn calls_as_told(&self) -> Vec<Call> {
        let calls = self.day.calls.iter().zip(&self.talks);
        calls.map(|(call, talk)| Call { talk: talk.unwrap_or(Millis::ZERO), ..call.clone() }).collect()
    }
}
