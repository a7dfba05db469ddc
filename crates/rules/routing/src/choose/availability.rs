//! An agent's availability for each channel, regardless of a contact's requirements.

use super::selection::Stats;
use super::shares::{GroupNo, NO_SHARE};
use crate::engine::{Router, Timer};
use crate::state::agents::AgentView;
use trunkline_model::facts::PassedOverReason;
use trunkline_model::vocabulary::{AgentId, Channel, ChannelRule, Channels, CompanyId};

/// A signed-in agent's availability for a contact whose skills it has, the most available first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Availability {
    Available,
    NoDevice,
    /// The agent is reserved, talking, in wrap-up or has an offer; or its reservation request is pending or was just refused.
    Busy,
    /// It takes no contacts.
    NotReady,
}

impl Availability {
    pub(crate) const COUNT: usize = 4;

    /// Why an agent with this availability was skipped, though it could serve the contact.
    pub(crate) fn reason(self) -> PassedOverReason {
        match self {
            Self::Available => PassedOverReason::RanksBehind,
            Self::NoDevice => PassedOverReason::NoDevice,
            Self::Busy => PassedOverReason::Busy,
            Self::NotReady => PassedOverReason::NotReady,
        }
    }
}

/// A signed-in agent's availability for each channel, and its selection statistics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct AgentAvailability {
    /// The agent's availability for each channel, in the order of [`Channel::ALL`].
    pub nearness: [Availability; Channel::ALL.len()],
    /// The statistics that selection uses.
    pub stats: Stats,
    /// The group of the company that the agent works for.
    pub at_work_for: GroupNo,
}

impl AgentAvailability {
    pub(crate) fn near(&self, channel: Channel) -> Availability {
        self.nearness[channel as usize]
    }
}

/// The channels that an agent with these rules serves; `None` for one call at a time and nothing else.
pub(crate) fn served(rules: &[ChannelRule]) -> Option<Channels> {
    // The directory has checked the rules.
    (!rules.is_empty()).then(|| Channels::new(rules.iter().cloned()).unwrap_or_default())
}

impl Router {
    /// The availability of an agent who serves these channels; `None` while it is signed out.
    pub(crate) fn standing(
        &self,
        agent_id: &AgentId,
        view: &AgentView,
        channels: Option<&Channels>,
    ) -> Option<AgentAvailability> {
        if !view.signed_in {
            return None;
        }
        let asked = self.keeps_back(agent_id);
        let (busy, at_hand) = match channels {
            // An agent who serves only calls has one contact or none.
            None => (view.busy() || !self.book.offers_to(agent_id).is_empty(), Vec::new()),
            Some(_) => {
                let at_hand = self.at_hand(agent_id, view);
                (!at_hand.is_empty(), at_hand)
            }
        };
        let fits = |channel| match channels {
            None => channel == Channel::Voice && !busy,
            Some(channels) => channels.fits(channel, &at_hand),
        };
        let nearness = Channel::ALL.map(|channel| {
            if asked || !fits(channel) {
                Availability::Busy
            } else if !view.ready {
                Availability::NotReady
            } else if channel == Channel::Voice && !view.reachable(self.now) {
                Availability::NoDevice
            } else {
                Availability::Available
            }
        });
        let turns = self.book.turns(agent_id);
        let stats = Stats {
            idle_since: view.idle_since,
            last_contact_at: view.last_contact_at,
            signed_in_at: view.signed_in_at,
            last_inbound_at: turns
                .and_then(|it| it.answered_inbound_at)
                .map_or(view.signed_in_at, |at| at.max(view.signed_in_at)),
            contact_count: view.contact_count,
            talk_ms: view.talk_ms,
            offered_last: turns.map_or(0, |it| it.offered_last),
            load: u8::try_from(at_hand.len()).unwrap_or(u8::MAX),
        };
        let counted = (busy || asked) && !self.pools.shares.is_empty();
        let company_id = if counted { self.at_work_for(agent_id, view) } else { None };
        let at_work_for = company_id.map_or(NO_SHARE, |company_id| self.pools.shares.group(company_id));
        Some(AgentAvailability { nearness, stats, at_work_for })
    }

    /// Whether the router withholds an agent because a reservation request for it is pending or was just refused.
    pub(crate) fn keeps_back(&self, agent_id: &AgentId) -> bool {
        self.pending.about_agent(agent_id)
            || self.timers.get(&Timer::AgentKeptBack(agent_id.clone())).is_some()
    }

    /// The channels of all contacts that an agent is offered, handles or wraps up. The router knows of an offer before the
    /// agents log shows the reservation, and still after the log shows its release.
    pub(crate) fn at_hand(&self, agent_id: &AgentId, view: &AgentView) -> Vec<Channel> {
        let held = view.held.iter().map(|held| held.channel);
        let offers = self.book.offers_to(agent_id).iter().filter(|it| view.held_under(it).is_none());
        let offered = offers.filter_map(|offer_id| self.book.offer(offer_id)).map(|offer| offer.channel);
        held.chain(view.wrap_ups.values().copied()).chain(offered).collect()
    }

    /// The company that an agent works for: that of the contact in its latest reservation request, offer, conversation or
    /// wrap-up.
    pub(crate) fn at_work_for<'a>(
        &'a self,
        agent_id: &AgentId,
        view: &'a AgentView,
    ) -> Option<&'a CompanyId> {
        let called_for = || {
            let offer = self.book.offer(self.book.offers_to(agent_id).last()?)?;
            self.book.waiting(&offer.contact_id).map(|waiting| &waiting.company_id)
        };
        let asked_for = || self.pending.wish_for(agent_id).map(|wish| &wish.company_id);
        // The latest contact counts. An agent who leaves an e-mail for a call works for the caller's company.
        asked_for().or_else(called_for).or_else(|| view.at_work_for())
    }
}
