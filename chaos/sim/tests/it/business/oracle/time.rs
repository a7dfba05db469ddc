//! Each agent's activity and shares, span by span.

use std::ops::Range;

use trunkline_model::vocabulary::{Channel, Millis, Timestamp};

use crate::business::centre::Agent;
use crate::business::cluster::setup::MONTH_END;
use crate::business::diary::{Diary, Job, OPEN, Stage};
use crate::business::figures::{Slice, SliceOffer};

/// Time in which nothing changes for an agent. It lies within one month.
#[derive(Clone)]
pub struct Span<'a> {
    pub agent: Agent,
    pub time: Range<Timestamp>,
    /// `None` between contacts.
    pub job: Option<&'a Job>,
    pub activity: &'static str,
    /// See [`Slice::share`].
    pub share: Option<(i64, i64)>,
}

impl Span<'_> {
    pub fn contact_ms(&self) -> i64 {
        self.time.end.0 - self.time.start.0
    }

    /// The jobs that share the agent get its milliseconds in turn.
    pub fn agent_ms(&self) -> i64 {
        let Some((turn, count)) = self.share else { return 0 };
        let rounds = self.contact_ms() / count;
        let rest = self.time.start.0 + rounds * count..self.time.end.0;
        rounds + i64::from(rest.into_iter().any(|ms| ms % count == turn))
    }

    pub fn slice(&self) -> Slice {
        let offer = self.job.map(|Job { offer_id, contact, queue, .. }| SliceOffer {
            offer_id: offer_id.clone(),
            contact: *contact,
            company: queue.company(),
            queue: *queue,
        });
        let Self { agent, activity, share, .. } = *self;
        Slice { from: self.time.start, to: self.time.end, agent, offer, activity, share }
    }
}

pub fn spans(diary: &Diary) -> Vec<Span<'_>> {
    let mut spans = Vec::new();
    for agent in Agent::ALL {
        let mut jobs: Vec<&Job> = diary.jobs.iter().filter(|it| it.agent == agent).collect();
        jobs.sort_by_key(|it| &it.offer_id);
        let changes = changes(diary, &jobs);
        for time in changes.windows(2).map(|it| it[0]..it[1]) {
            if diary.sessions.iter().any(|it| it.contains(&time.start)) {
                spans.extend(during(diary, agent, &jobs, time));
            }
        }
    }
    spans
}

fn changes(diary: &Diary, jobs: &[&Job]) -> Vec<Timestamp> {
    let of_agents = diary.pauses.iter().chain(&diary.dead_desktops).map(|(_, it)| it);
    let ranges = of_agents
        .chain(&diary.sessions)
        .chain(&diary.process_down)
        .chain(jobs.iter().flat_map(|it| &it.cut_off));
    let mut changes: Vec<Timestamp> = ranges.flat_map(|it| [it.start, it.end]).chain([MONTH_END]).collect();
    changes.extend(jobs.iter().flat_map(|it| it.stages.iter().map(|(since, _)| *since).chain([it.ended_at])));
    changes.extend(diary.dead_desktops.iter().map(|(_, it)| diary.noticed_at(it.start)));
    changes.retain(|it| *it != OPEN);
    changes.sort_unstable();
    changes.dedup();
    changes
}

fn during<'a>(diary: &Diary, agent: Agent, jobs: &[&'a Job], time: Range<Timestamp>) -> Vec<Span<'a>> {
    let at = time.start;
    let of_agent =
        |all: &[(Agent, Range<Timestamp>)]| all.iter().any(|(of, it)| *of == agent && it.contains(&at));
    let down = diary.process_down.iter().any(|it| it.contains(&at));
    // A dead desktop is noticed when its lease runs out. What has ended by then stays as it was.
    let death =
        diary.dead_desktops.iter().find(|(of, it)| *of == agent && it.contains(&at)).map(|(_, it)| it.start);
    let noticed_at = death.map(|it| diary.noticed_at(it));
    let dead_desktop_until = |end: Timestamp| noticed_at.is_some_and(|it| it <= end.max(at));
    let next_offer_at = jobs.iter().map(|it| it.stages[0].0).filter(|it| at < *it).min().unwrap_or(OPEN);
    let jobs: Vec<(&Job, Stage)> = jobs.iter().filter_map(|it| Some((*it, it.stage_at(at)?))).collect();
    let Some(first_rank) = jobs.iter().map(|(_, stage)| rank(*stage)).min() else {
        let activity = match (down, of_agent(&diary.pauses), dead_desktop_until(next_offer_at)) {
            (false, true, _) => "paused",
            (false, false, false) => "idle",
            _ => "outage",
        };
        return vec![Span { agent, time, job: None, activity, share: Some((0, 1)) }];
    };
    let sharing: Vec<&Job> =
        jobs.iter().filter(|(_, stage)| rank(*stage) == first_rank).map(|it| it.0).collect();
    let span = |&(job, stage): &(&'a Job, Stage)| {
        let needs_desktop = job.queue.channel() != Channel::Voice || stage == Stage::WrapUp;
        let wrap_up = job.stages.iter().find(|(_, next)| *next == Stage::WrapUp && stage != Stage::WrapUp);
        let dead_desktop = dead_desktop_until(wrap_up.map_or(job.ended_at, |(since, _)| *since));
        let outage = down || (dead_desktop && needs_desktop) || job.cut_off.iter().any(|it| it.contains(&at));
        let brief = job.joined_at.is_none()
            && job.answered_at.is_some_and(|it| job.ended_at.since(it) <= Millis(1_000));
        let stage = if stage == Stage::Dial && brief { Stage::Ring } else { stage };
        let turn = sharing.iter().position(|it| std::ptr::eq(*it, job));
        let share = turn.map(|turn| (turn as i64, sharing.len() as i64));
        Span {
            agent,
            time: time.clone(),
            job: Some(job),
            activity: if outage { "outage" } else { name(stage) },
            share,
        }
    };
    jobs.iter().map(span).collect()
}

/// The agent's time goes to the jobs of the lowest rank.
fn rank(stage: Stage) -> u8 {
    match stage {
        Stage::Dial | Stage::Talk | Stage::Hold | Stage::Consult => 1,
        Stage::Written | Stage::WrapUp => 2,
        Stage::Ring => 3,
        Stage::StandBy => 4,
    }
}

fn name(stage: Stage) -> &'static str {
    match stage {
        Stage::Ring => "ring",
        Stage::Dial => "dial",
        Stage::Talk => "talk",
        Stage::Hold => "hold",
        Stage::Consult => "consult",
        Stage::Written => "written",
        Stage::WrapUp => "wrap_up",
        Stage::StandBy => "stand_by",
    }
}
