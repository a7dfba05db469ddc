//! Counts the kinds of story in a history, so that the test fails when the generator stops producing one.

use std::collections::BTreeMap;

use trunkline_invariants::History;
use trunkline_model::contact::{AgentRole, ContactHistory, Origin, QueueEntry};
use trunkline_model::facts::{AgentFact, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::ContactId;

use crate::business::cluster::setup::MONTH_END;

#[derive(Default)]
struct Story {
    history: ContactHistory,
    held: bool,
    continued: bool,
    agent_lost: bool,
}

/// How many contacts are of each kind. Every kind has an entry.
pub fn count(history: &History) -> BTreeMap<&'static str, usize> {
    let mut stories: BTreeMap<&ContactId, Story> = BTreeMap::new();
    for seen in history.contact_facts() {
        let story = stories.entry(seen.fact.contact_id()).or_default();
        story.history.apply(seen.meta.occurred_at, seen.fact);
        story.held |= matches!(seen.fact, ContactFact::LegHeld { .. });
    }
    for seen in history.agent_facts() {
        let Some(story) = seen.fact.contact_id().and_then(|it| stories.get_mut(it)) else { continue };
        story.continued |= matches!(seen.fact, AgentFact::ReservationTakenOver { .. });
        story.agent_lost |=
            matches!(seen.fact, AgentFact::ReservationReleased { outcome: ReleaseOutcome::MediaLost, .. });
    }
    let mut counts = BTreeMap::new();
    for (kind, occurred) in stories.values().flat_map(Story::kinds) {
        *counts.entry(kind).or_default() += usize::from(occurred);
    }
    counts
}

impl Story {
    fn kinds(&self) -> [(&'static str, bool); 16] {
        let ContactHistory { origin, queues, agents, .. } = &self.history;
        let served = self.history.served();
        let role = |role| agents.iter().any(|it| it.role == role);
        let began = |before: bool| self.history.handlers().any(|it| (it.began_at < MONTH_END) == before);
        [
            ("overflow", served && queues.iter().any(|it| it.entry == QueueEntry::Overflow)),
            ("blind transfer", role(AgentRole::BlindTransfer)),
            ("warm transfer", role(AgentRole::WarmTransfer)),
            ("consultation", role(AgentRole::Consulted)),
            ("conference", role(AgentRole::Conference)),
            ("supervisor takeover", role(AgentRole::Takeover)),
            ("hold", self.held),
            ("callback answered", *origin == Origin::Callback && served),
            ("callback unanswered", *origin == Origin::Callback && !served),
            ("outbound answered", *origin == Origin::ManualOutbound && served),
            ("outbound unanswered", *origin == Origin::ManualOutbound && !served),
            ("node lost, call continued", self.continued),
            ("node lost, call ended", self.agent_lost && served),
            ("node lost before an answer", self.agent_lost && !served),
            (
                "talk over the month's end",
                agents.iter().any(|it| it.began_at < MONTH_END && it.ended_at > Some(MONTH_END)),
            ),
            ("handlers in both months", began(true) && began(false)),
        ]
    }
}
