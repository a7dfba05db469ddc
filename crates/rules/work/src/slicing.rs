//! Cuts the two halves of a piece of work into slices.
//!
//! A conversation keeps the length that the contacts log gives it. Where it reaches beyond the engagement, as when a node goes on
//! with a call that agent-state has given up, it is contact time without a share of the agent.

use crate::conversation::AgentLine;
use crate::engagement::{Engagement, Period, Stage};
use crate::slice::{Share, WorkActivity, WorkSlice};
use crate::work::{Conversation, Mark, Work};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{Channel, Millis, Timestamp};

/// Media connects an agent just after the accept, and asks for the release just after the hang-up. A longer gap before a
/// conversation that never came is dialling, and a longer gap after a conversation is an outage.
const SIGNALLING_MAX: Millis = Millis::from_secs(1);

/// A conversation and its interruptions on the agents log's clock.
struct OnLine {
    conversation: Conversation,
    from: Timestamp,
    to: Timestamp,
    interruptions: Vec<(Timestamp, Timestamp)>,
    dialled: bool,
}

/// The work of an engagement. Its periods must reach `now` unless it has ended; an open conversation lasts until then too.
pub(crate) fn work_of(engagement: &Engagement, line: Option<&AgentLine>, now: Timestamp) -> Work {
    let on_line = match line {
        Some(line) => Some(OnLine::of(line, clock_offset(engagement, line), now)),
        None => OnLine::presumed(engagement),
    };
    let slices =
        slices(&engagement.periods, Share::NONE, on_line.as_ref(), engagement.subject.channel, |period| {
            off_line(engagement, on_line.as_ref(), period)
        });
    let conversation = on_line.map(|it| it.conversation);
    Work {
        subject: engagement.subject.clone(),
        session_id: engagement.session_id.clone(),
        slices,
        accepted: engagement.accepted.clone(),
        wrap_up_code: engagement.wrap_up_code.clone(),
        ended: engagement.ended.clone().filter(|_| conversation.as_ref().is_none_or(|it| it.ended.is_some())),
        conversation,
        traceparent: engagement.traceparent.clone(),
    }
}

/// The work of a conversation that the agents log lacks.
pub(crate) fn work_of_line(line: &AgentLine, now: Timestamp) -> Work {
    let on_line = OnLine::of(line, Millis::ZERO, now);
    Work {
        subject: line.subject.clone(),
        session_id: None,
        slices: slices(&[], Share::WHOLE, Some(&on_line), line.subject.channel, |_| WorkActivity::Idle),
        accepted: Some(line.conversation.began.clone()),
        conversation: Some(on_line.conversation),
        wrap_up_code: String::new(),
        ended: line.conversation.ended.clone(),
        traceparent: line.traceparent.clone(),
    }
}

/// `beyond` is the share of time outside the periods, and `off_line` the activity outside the conversation.
fn slices(
    periods: &[Period],
    beyond: Share,
    on_line: Option<&OnLine>,
    channel: Channel,
    off_line: impl Fn(&Period) -> WorkActivity,
) -> Vec<WorkSlice> {
    let mut cuts: Vec<Timestamp> = periods.iter().flat_map(|it| [it.from, it.to]).collect();
    cuts.extend(on_line.into_iter().flat_map(OnLine::cuts));
    cuts.sort_unstable();
    cuts.dedup();
    let mut slices = Vec::new();
    for (&from, &to) in cuts.iter().zip(cuts.iter().skip(1)) {
        let known = periods.get(periods.partition_point(|it| it.to <= from)).filter(|it| it.from <= from);
        let unknown = Period { from, to, stage: Stage::Accepted, share: beyond, outage: false };
        let period = Period { from, to, ..*known.unwrap_or(&unknown) };
        let activity = match on_line.filter(|it| it.from <= from && from < it.to) {
            Some(on_line) => on_line.activity(&period, channel),
            None if known.is_some() => off_line(&period),
            None => WorkActivity::Idle,
        };
        WorkSlice { from, to, activity, share: period.share }.append_to(&mut slices);
    }
    slices
}

/// The activity of an engagement while its agent is not on the line.
fn off_line(engagement: &Engagement, on_line: Option<&OnLine>, period: &Period) -> WorkActivity {
    let released_at = engagement.released.as_ref().map(|it| it.mark.at);
    let until = released_at.or(engagement.periods.last().map(|it| it.to)).unwrap_or(period.to);
    let long_since = |at: Timestamp| until.since(at) > SIGNALLING_MAX;
    let lost = engagement.outcome() == Some(ReleaseOutcome::MediaLost);
    match (period.stage, on_line) {
        _ if period.outage => WorkActivity::Outage,
        (Stage::Offered | Stage::WrapUp | Stage::StandBy, _) => {
            period.stage.activity(engagement.subject.channel)
        }
        (_, Some(it)) if period.from < it.from && it.dialled => WorkActivity::Dial,
        (_, Some(it)) if period.from < it.from => WorkActivity::Ring,
        (_, Some(it)) if lost || long_since(it.to) => WorkActivity::Outage,
        (_, Some(_)) => WorkActivity::Idle,
        (_, None)
            if engagement.is_call() && engagement.accepted.as_ref().is_some_and(|it| long_since(it.at)) =>
        {
            WorkActivity::Dial
        }
        (_, None) => WorkActivity::Ring,
    }
}

/// How far the conversation must move to lie within its reservation, as far as it fits. The two logs have clocks of their own.
fn clock_offset(engagement: &Engagement, line: &AgentLine) -> Millis {
    let Some(accepted) = &engagement.accepted else { return Millis::ZERO };
    let before = line.conversation.began.at.since(accepted.at);
    let ends = engagement.released.as_ref().zip(line.conversation.ended.as_ref());
    let after = ends.map(|(released, ended)| released.mark.at.since(ended.at));
    let (early, late) = (Millis::ZERO - before, after.map_or(Millis::ZERO, |it| Millis::ZERO - it));
    if early > Millis::ZERO {
        return after.map_or(early, |after| early.min(after).max(Millis::ZERO));
    }
    // After the loss of a node the conversation may well outlast the reservation.
    let lost = engagement.outcome() == Some(ReleaseOutcome::MediaLost);
    if lost { Millis::ZERO } else { Millis::ZERO - late.min(before).max(Millis::ZERO) }
}

impl OnLine {
    fn of(line: &AgentLine, offset: Millis, now: Timestamp) -> Self {
        let moved = |mark: &Mark| Mark { at: mark.at + offset, event_id: mark.event_id.clone() };
        let Conversation { began, joined, ended, .. } = &line.conversation;
        let conversation = Conversation {
            began: moved(began),
            joined: joined.as_ref().map(moved),
            ended: ended.as_ref().map(moved),
            clock_offset: offset,
        };
        let from = conversation.began.at;
        let to = conversation.ended.as_ref().map_or(now, |it| it.at).max(from);
        let interruptions = line
            .interruptions
            .iter()
            .map(|(since, until)| (*since + offset, until.map_or(to, |it| it + offset)));
        Self { conversation, from, to, interruptions: interruptions.collect(), dialled: line.dialled }
    }

    /// The conversation that the contacts log lacks, where the agents log shows that there was one.
    fn presumed(engagement: &Engagement) -> Option<Self> {
        let (began, ended) = (engagement.accepted.as_ref()?, &engagement.released.as_ref()?.mark);
        engagement.was_connected().then(|| Self {
            conversation: Conversation {
                began: began.clone(),
                joined: Some(began.clone()),
                ended: Some(ended.clone()),
                clock_offset: Millis::ZERO,
            },
            from: began.at,
            to: ended.at.max(began.at),
            interruptions: Vec::new(),
            dialled: false,
        })
    }

    fn cuts(&self) -> impl Iterator<Item = Timestamp> {
        let inner = self.interruptions.iter().flat_map(|(from, to)| [*from, *to]);
        let inner = inner.chain(self.conversation.joined.as_ref().map(|it| it.at));
        inner.map(|at| at.clamp(self.from, self.to)).chain([self.from, self.to])
    }

    fn activity(&self, period: &Period, channel: Channel) -> WorkActivity {
        let interrupted = self.interruptions.iter().any(|(from, to)| (*from..*to).contains(&period.from));
        // Audio goes on without agent-state and without the desktop. Written work does not.
        if interrupted || (period.outage && channel != Channel::Voice) {
            return WorkActivity::Outage;
        }
        match period.stage {
            _ if self.conversation.joined.as_ref().is_none_or(|it| period.from < it.at) => {
                WorkActivity::Consult
            }
            Stage::Held | Stage::Consulting => period.stage.activity(channel),
            Stage::Offered | Stage::Accepted | Stage::WrapUp | Stage::StandBy => {
                Stage::Accepted.activity(channel)
            }
        }
    }
}
