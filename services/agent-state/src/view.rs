//! Builds the views of agents and leases for clients from the state.

use std::collections::BTreeSet;
use std::ops::Bound;

use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_rules::{Activity, Agent, Holding, NextPresence, Presence, Slot, StandBy, State};
use trunkline_model::vocabulary::{AgentId, Channels};
use trunkline_proto::common::v1::Channel;
use trunkline_proto::convert::channel_rules;

/// The named agents that exist, by id; all agents if none is named.
pub fn agents_of(only: &BTreeSet<AgentId>, state: &State) -> Vec<api::AgentView> {
    agent_ids(only, None, state).map(|agent_id| agent_view(agent_id, state)).collect()
}

/// The ids of [`agents_of`] that sort after `after`. It reads only as far as the caller does.
pub fn agent_ids<'a>(
    only: &'a BTreeSet<AgentId>,
    after: Option<&AgentId>,
    state: &'a State,
) -> Box<dyn Iterator<Item = &'a AgentId> + 'a> {
    let rest = (after.cloned().map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
    if only.is_empty() {
        return Box::new(state.roster.agents.range(rest).map(|(agent_id, _)| agent_id));
    }
    Box::new(only.range(rest).filter(|agent_id| state.roster.agents.contains_key(*agent_id)))
}

/// The view of one agent. An agent that is only in the roster has no state yet.
pub fn agent_view(agent_id: &AgentId, state: &State) -> api::AgentView {
    let view = state.agents.get(agent_id).map(seen).unwrap_or_else(|| api::AgentView {
        agent_id: agent_id.to_string(),
        activity: api::AgentActivity::SignedOut.into(),
        ..api::AgentView::default()
    });
    let rules = match state.roster.channels.get(agent_id) {
        Some(channels) => channel_rules(channels.rules()),
        None => channel_rules(Channels::default().rules()),
    };
    api::AgentView { channels: rules, ..view }
}

pub fn all_leases(state: &State) -> Vec<api::LeaseView> {
    let held = state.leases.iter().filter_map(|(resource, lease)| Some((resource, lease.holding.as_ref()?)));
    let view = |(resource, holding): (&String, &Holding)| api::LeaseView {
        resource: resource.clone(),
        holder: holding.holder.to_string(),
        epoch: holding.epoch.0,
        expires_at_ms: holding.expires_at.0,
        address: holding.address.clone(),
    };
    held.map(view).collect()
}

fn seen(agent: &Agent) -> api::AgentView {
    let (reason, until) = match (&agent.session, &agent.presence) {
        (Some(_), Presence::NotReady { reason, until, .. }) => (reason.clone(), *until),
        _ => (String::new(), None),
    };
    let next = agent.next.as_ref().map(|next| match next {
        NextPresence::NotReady { reason, duration } => api::NextPresence {
            presence: api::PresenceWanted::NotReady.into(),
            reason: reason.clone(),
            duration_ms: duration.0,
        },
        NextPresence::SignedOut { reason } => api::NextPresence {
            presence: api::PresenceWanted::SignedOut.into(),
            reason: reason.clone(),
            duration_ms: 0,
        },
    });
    let site_id = agent.session.as_ref().and_then(|it| it.site_id.as_ref());
    let activity = agent.activity();
    let wrap_up_ends_at = agent.wrap_ups().filter_map(|it| it.ends_at).min();
    let contact = agent.slots.iter().find(|it| it.activity() == activity).map(contact_of);
    api::AgentView {
        agent_id: agent.agent_id.to_string(),
        activity: said(activity).into(),
        since_ms: agent.since.0,
        reason,
        contact_id: contact.unwrap_or_default(),
        session_id: agent.session.as_ref().map(|it| it.session_id.to_string()).unwrap_or_default(),
        // From `;home=` on, the URI holds media's routing parameters, with a flow token.
        device_uri: agent
            .device()
            .and_then(|it| it.contact_uri.split(";home=").next())
            .unwrap_or_default()
            .to_owned(),
        reachable: agent.reachable(),
        lost: agent.lost(),
        until_ms: until.map_or(0, |at| at.0),
        next,
        wrap_up_ends_at_ms: wrap_up_ends_at.map_or(0, |at| at.0),
        slots: agent.slots.iter().map(slot).collect(),
        channels: Vec::new(),
        site_id: site_id.map(ToString::to_string).unwrap_or_default(),
    }
}

fn stand_by(slot: &Slot) -> Option<&StandBy> {
    slot.held()?.stand_by.as_ref()
}

/// Empty for a stand-by, whose contact is a placeholder.
fn contact_of(slot: &Slot) -> String {
    if stand_by(slot).is_some() { String::new() } else { slot.contact_id().to_string() }
}

fn slot(slot: &Slot) -> api::AgentSlot {
    let (company_id, queue_id) = match slot {
        Slot::Held(held) => (&held.wish.company_id, &held.wish.queue_id),
        Slot::WrapUp(wrap_up) => (&wrap_up.company_id, &wrap_up.queue_id),
    };
    api::AgentSlot {
        channel: Channel::from(slot.channel()).into(),
        activity: said(slot.activity()).into(),
        contact_id: contact_of(slot),
        offer_id: slot.offer_id().to_string(),
        company_id: company_id.to_string(),
        queue_id: queue_id.to_string(),
        ends_at_ms: slot.deadline().map_or(0, |at| at.0),
        campaign_id: stand_by(slot).map(|it| it.campaign_id.to_string()).unwrap_or_default(),
        unconfirmed: slot.held().is_some_and(|it| it.unconfirmed_until.is_some()),
    }
}

fn said(activity: Activity) -> api::AgentActivity {
    match activity {
        Activity::SignedOut => api::AgentActivity::SignedOut,
        Activity::NotReady => api::AgentActivity::NotReady,
        Activity::Ready => api::AgentActivity::Ready,
        Activity::Reserved => api::AgentActivity::Reserved,
        Activity::Talking => api::AgentActivity::Talking,
        Activity::OnHold => api::AgentActivity::OnHold,
        Activity::WrapUp => api::AgentActivity::WrapUp,
    }
}
