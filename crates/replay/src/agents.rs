//! The agents of a log: what each can serve, and when it was present.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::content::{LogContent, LoggedCall, without};
use crate::day::{Agent, Shift};

/// An agent who leaves a caller waiting for longer than this counts as absent.
const AWAY_AFTER: Millis = Millis::from_secs(30);

#[derive(Default)]
pub(crate) struct Agents<'a> {
    pub agents: Vec<Agent>,
    /// By name.
    pub places: BTreeMap<&'a str, usize>,
    pub turnaround: Millis,
    /// The presence periods of all agents, including times in which they missed calls.
    pub present: Vec<Shift>,
    pub inferred_count: usize,
    pub missed_count: usize,
}

/// Kinds of calls, and conversations by date.
#[derive(Default)]
struct Served<'a> {
    kinds: BTreeSet<&'a str>,
    talks: BTreeMap<&'a str, Vec<(Timestamp, Timestamp)>>,
}

/// Callers by the date on which they waited: from when, until when, for which kind.
type Waiting<'a> = BTreeMap<&'a str, Vec<(Timestamp, Timestamp, &'a str)>>;

/// The agents of a log. Where it has no sign-ins, presence is inferred from their conversations.
pub(crate) fn agents(told: &LogContent) -> Agents<'_> {
    let (mut served, waiting) = served(&told.calls);
    for (name, kinds) in &told.serves {
        served.entry(name).or_default().kinds.extend(kinds.iter().map(String::as_str));
    }
    let mut all = Agents::default();
    let mut gaps = Vec::new();
    for (name, it) in served {
        let inferred = it.shifts(&waiting, &mut gaps);
        let presence = told.presence.get(name).cloned().unwrap_or_default();
        all.inferred_count += usize::from(presence.there.is_none());
        all.missed_count += usize::from(!presence.missed.is_empty());
        let there = without(&presence.there.unwrap_or(inferred), &presence.paused);
        let shifts = without(&there, &presence.missed);
        all.present.extend(there);
        all.places.insert(name, all.agents.len());
        let skills = it.kinds.iter().map(|kind| (*kind).to_owned()).collect();
        all.agents.push(Agent { name: name.to_owned(), skills, shifts });
    }
    let count = i64::try_from(gaps.len().max(1)).unwrap_or(i64::MAX);
    all.turnaround = Millis(gaps.into_iter().sum::<Millis>().0 / count);
    all
}

fn served(calls: &[LoggedCall]) -> (BTreeMap<&str, Served<'_>>, Waiting<'_>) {
    let (mut served, mut waiting) = (BTreeMap::<&str, Served<'_>>::new(), Waiting::new());
    for call in calls {
        if call.waited > Millis::ZERO {
            waiting.entry(&call.date).or_default().push((call.at, call.at + call.waited, &call.kind));
        }
        if let Some(talk) = &call.talk {
            let it = served.entry(&talk.server).or_default();
            it.kinds.insert(&call.kind);
            let until = talk.from + talk.length.unwrap_or(Millis::ZERO);
            it.talks.entry(&call.date).or_default().push((talk.from, until));
        }
    }
    (served, waiting)
}

impl Served<'_> {
    /// Infers shifts from the first to the last conversation of each date, except for gaps in which a caller waited unanswered.
    /// When a conversation ended while a caller waited, adds the time until the next conversation to `gaps`.
    fn shifts(&self, waiting: &Waiting<'_>, gaps: &mut Vec<Millis>) -> Vec<Shift> {
        let mut shifts = Vec::new();
        for (date, talks) in &self.talks {
            let mut talks = talks.clone();
            talks.sort_unstable();
            let waiting = waiting.get(date).map(Vec::as_slice).unwrap_or_default();
            let theirs = || waiting.iter().filter(|(_, _, kind)| self.kinds.contains(kind));
            let mut talks = talks.into_iter();
            let Some((mut from, mut until)) = talks.next() else { continue };
            for (begins, ends) in talks {
                if begins > until {
                    let gap = begins.since(until);
                    if gap <= AWAY_AFTER
                        && theirs().any(|(since, gone, _)| *since <= until && begins <= *gone)
                    {
                        gaps.push(gap);
                    }
                    if theirs().any(|(since, gone, _)| until.max(*since) + AWAY_AFTER < begins.min(*gone)) {
                        shifts.push(Shift { from, until });
                        from = begins;
                    }
                }
                until = until.max(ends);
            }
            shifts.push(Shift { from, until });
        }
        shifts
    }
}
