//! A naive reference implementation of `choose/matching.rs`: finds the pairs of a turn by scanning every contact and every
//! agent. Both must find the same pairs.

use std::collections::{BTreeMap, BTreeSet};

use crate::choose::dirty::Missed;
use crate::choose::pools::served;
use crate::choose::selection::{Key, chance, key_of};
use crate::choose::shares::{Precedence, precedence};
use crate::choose::watches::{first_exit, leads_out};
use crate::engine::Router;
use crate::offer::propose::{MatchedPair, PASSED_OVER_MAX};
use crate::state::agents::AgentView;
use crate::state::waiting::Waiting;
use crate::state::want::Want;
use trunkline_model::facts::{PassedOver, PassedOverReason};
use trunkline_model::vocabulary::{
    AgentId, Channel, Channels, CompanyId, ContactId, SelectionStrategy, Timestamp, Unserved, WantedAgent,
    WantedBecause,
};

/// A contact for which `count` phones ring and `more` may ring.
struct SeekingContact<'a> {
    contact_id: &'a ContactId,
    waiting: &'a Waiting,
    count: u32,
    more: u32,
}

/// The pairs of a turn. The first contact that can be served gets an agent; then the search begins again.
pub(crate) fn plan(router: &Router) -> Vec<MatchedPair> {
    let free = |channel: &Channel| {
        router.agents.all().any(|(agent_id, view)| available(router, agent_id, view, *channel))
    };
    if !Channel::ALL.iter().any(free) {
        return Vec::new();
    }
    let mut at_work = at_work(router);
    let mut seekers = Vec::new();
    for (contact_id, waiting) in router.book.in_order() {
        let rings = router.rings(contact_id, waiting);
        if router.seeks(contact_id, waiting, &rings) {
            seekers.push(SeekingContact { contact_id, waiting, count: rings.count, more: rings.more });
        }
    }
    let mut taken = BTreeSet::new();
    let mut pairs = Vec::new();
    loop {
        // Every contact gets a first agent before any gets a second. After that, contacts that are their
        // agent's next come first; then the claim of the company decides, then the order of service.
        seekers.sort_by_cached_key(|SeekingContact { contact_id, waiting, count, .. }| {
            let next = waiting.wanted.as_ref().is_some_and(WantedAgent::comes_next);
            let claim = claims(router, &at_work, &waiting.company_id).filter(|_| !next);
            (*count, !next, claim, waiting.turn(contact_id))
        });
        let next =
            seekers.iter().enumerate().find_map(|(nth, SeekingContact { contact_id, waiting, .. })| {
                let (claim, _) = claims(router, &at_work, &waiting.company_id)?;
                Some((nth, claim, best_agent(router, contact_id, waiting, &taken)?))
            });
        let Some((nth, claim, agent_id)) = next else { return pairs };
        let SeekingContact { contact_id, waiting, .. } = seekers[nth];
        let passed_over = passed_over(router, waiting, &agent_id, &taken);
        taken.insert(agent_id.clone());
        // An agent who leaves an e-mail for this contact is no longer at work for the company of the e-mail.
        let before = router.agents.get(&agent_id).and_then(|view| router.at_work_for(&agent_id, view));
        if let Some(count) = before.and_then(|company_id| at_work.get_mut(company_id)) {
            *count -= 1;
        }
        *at_work.entry(waiting.company_id.clone()).or_default() += 1;
        pairs.push(MatchedPair { contact_id: contact_id.clone(), agent_id, passed_over, claim });
        (seekers[nth].count, seekers[nth].more) = (seekers[nth].count + 1, seekers[nth].more - 1);
        seekers.retain(|seeker| seeker.more > 0);
    }
}

/// A company's precedence; `None` while it may have no more agents.
pub(crate) fn claims(
    router: &Router,
    at_work: &BTreeMap<CompanyId, u32>,
    company_id: &CompanyId,
) -> Option<Precedence> {
    let share = router.directory.company(company_id, router.now).map(|it| it.share).unwrap_or_default();
    precedence(&share, at_work.get(company_id).copied().unwrap_or(0))
}

/// How many agents are at work for each company.
pub(crate) fn at_work(router: &Router) -> BTreeMap<CompanyId, u32> {
    let mut counts = BTreeMap::new();
    for (agent_id, view) in router.agents.all() {
        let counted = view.signed_in && router.directory.agent(agent_id, router.now).is_some();
        if let Some(company_id) = router.at_work_for(agent_id, view).filter(|_| counted) {
            *counts.entry(company_id.clone()).or_default() += 1;
        }
    }
    counts
}

fn best_agent(
    router: &Router,
    contact_id: &ContactId,
    waiting: &Waiting,
    taken: &BTreeSet<AgentId>,
) -> Option<AgentId> {
    let able = router.agents.all().filter(|(agent_id, view)| {
        !taken.contains(*agent_id)
            && could_serve(router, waiting, agent_id, view)
            && lent(router, waiting, agent_id, taken)
    });
    let first = able.min_by_key(|(agent_id, view)| {
        let key = key(router, &waiting.want, agent_id, view);
        let drawn = Key::of(key.group(), chance(contact_id.as_str()));
        let passed = waiting.want.selection.strategy == SelectionStrategy::Random && key < drawn;
        (key.group(), passed, key, *agent_id)
    });
    first.map(|(agent_id, _)| agent_id.clone())
}

/// Rule H of `choose/lending.rs`.
fn lent(router: &Router, waiting: &Waiting, agent_id: &AgentId, taken: &BTreeSet<AgentId>) -> bool {
    let (directory, now) = (&router.directory, router.now);
    let lender =
        directory.agent(agent_id, now).and_then(|it| directory.company(it.team_company_id.as_ref()?, now));
    let Some((lender, lending)) = lender.and_then(|it| Some((it, it.lending.as_ref()?))) else { return true };
    let Some(borrower) = waiting.borrower().filter(|it| **it != lender.company_id) else { return true };
    let spares = |queue: &trunkline_model::facts::Queue| {
        let (want, goal) = (Want::of(queue.required_skills.clone(), &queue.plan), lender.service_goal(queue));
        let free = router.agents.all().filter(|(other, view)| {
            !taken.contains(*other)
                && skilled(router, other, &want)
                && available(router, other, view, want.channel)
        });
        let target =
            Some(lending.service_level_basis_points).filter(|it| *it > 0).unwrap_or(goal.basis_points);
        let safe = router
            .book
            .pace(&queue.queue_id)
            .is_none_or(|it| it.reaches(target, goal.definition.threshold_ms));
        let kept = lending.free_agent_count + router.book.waiting_in(&queue.queue_id);
        !skilled(router, agent_id, &want) || (safe && free.count() > kept as usize)
    };
    (lending.borrowers.is_empty() || lending.borrowers.contains(borrower))
        && directory.queues(now).filter(|it| it.company_id == lender.company_id).all(spares)
}

/// Why contacts with these requirements are unserved; `None` if an agent serves them.
fn missing(router: &Router, waiting: &Waiting) -> Option<Unserved> {
    let want = &waiting.want;
    let able = |agent_id: &AgentId| skilled(router, agent_id, want) && certified(router, agent_id, waiting);
    if !router.directory.agents(router.now).any(|agent| able(&agent.agent_id)) {
        return Some(Unserved::NobodyCan);
    }
    let there = router.agents.all().filter(|(agent_id, view)| view.signed_in && able(agent_id));
    let there: Vec<_> = there.collect();
    let serves = |(agent_id, view): &(&AgentId, &AgentView)| {
        let reached = want.channel != Channel::Voice || view.reachable(router.now);
        (view.ready && reached) || router.keeps_back(agent_id) || !fits(router, agent_id, view, want.channel)
    };
    match there.is_empty() {
        true => Some(Unserved::NobodySignedIn),
        false => (!there.iter().filter(|it| !held(router, it.0, waiting)).any(serves))
            .then_some(Unserved::NobodyReady),
    }
}

/// Checks each contact whose plan has an exit for contacts that no agent serves.
///
/// The router must know why the contact is unserved, and the contact must not wait past its exit time. Three kinds of contacts
/// stay anyway: those for which a phone rings, those that want one agent, and those whose media node is unreachable.
pub(crate) fn check_unserved(router: &Router) {
    for (contact_id, waiting) in router.book.in_order().filter(|(_, it)| leads_out(&it.plan)) {
        let watch = router.pools.watched(waiting.into()).unwrap();
        assert_eq!(watch.missing(), missing(router, waiting), "{contact_id}");
        let exits = waiting.plan.exits.iter().filter(|exit| !router.leads_nowhere(&exit.to));
        let exit = first_exit(exits, watch, waiting.queued_at);
        let rings = router.book.offers().any(|(_, offer)| offer.contact_id == *contact_id)
            || router.pending.about_contact(contact_id);
        let stays = rings || waiting.wanted.is_some() || !router.in_reach(contact_id, waiting);
        assert!(stays || exit.is_none_or(|(at, _)| at > router.now), "{contact_id} waits on");
    }
}

/// Whether an agent could be offered a contact now.
pub(crate) fn could_serve(router: &Router, waiting: &Waiting, agent_id: &AgentId, view: &AgentView) -> bool {
    let pushed = waiting
        .wanted
        .as_ref()
        .is_some_and(|wanted| matches!(wanted.because, WantedBecause::Pushed | WantedBecause::Promised));
    waiting.wanted.as_ref().is_none_or(|wanted| wanted.agent_id == *agent_id)
        && (skilled(router, agent_id, &waiting.want) || pushed)
        && certified(router, agent_id, waiting)
        && !router.held(agent_id, waiting)
        && available(router, agent_id, view, waiting.want.channel)
        && !missed(router, waiting, agent_id)
}

fn available(router: &Router, agent_id: &AgentId, view: &AgentView, channel: Channel) -> bool {
    let reached = channel != Channel::Voice || view.reachable(router.now);
    let there = view.signed_in && view.ready && !router.keeps_back(agent_id);
    there && reached && fits(router, agent_id, view, channel)
}

/// Whether an agent has room for one more contact of a channel.
fn fits(router: &Router, agent_id: &AgentId, view: &AgentView, channel: Channel) -> bool {
    let known = router.directory.agent(agent_id, router.now);
    let channels = Channels::new(known.into_iter().flat_map(|agent| agent.channels.clone())).unwrap();
    channels.fits(channel, &router.at_hand(agent_id, view))
}

fn skilled(router: &Router, agent_id: &AgentId, want: &Want) -> bool {
    let known = router.directory.agent(agent_id, router.now);
    known.is_some_and(|agent| want.fulfilled_by(&agent.skills, &agent.channels))
}

fn certified(router: &Router, agent_id: &AgentId, waiting: &Waiting) -> bool {
    router.directory.certified(agent_id, &waiting.company_id, router.now)
}

fn held(router: &Router, agent_id: &AgentId, waiting: &Waiting) -> bool {
    router.directory.held_for_news(agent_id, &waiting.company_id, router.now)
}

/// The rank of an agent who is busy or not ready.
fn at_rest(router: &Router, want: &Want, agent_id: &AgentId) -> Key {
    let known = router.directory.agent(agent_id, router.now);
    Key::at_rest(want.fixed(agent_id, known.map_or(&[], |agent| agent.skills.as_slice())))
}

fn key(router: &Router, want: &Want, agent_id: &AgentId, view: &AgentView) -> Key {
    let known = router.directory.agent(agent_id, router.now);
    let fixed = want.fixed(agent_id, known.map_or(&[], |agent| agent.skills.as_slice()));
    let channels = known.and_then(|agent| served(&agent.channels));
    let standing = router.standing(agent_id, view, channels.as_ref());
    let stats = standing.map(|standing| standing.stats).unwrap_or_default();
    key_of(&want.selection, fixed, &stats)
}

fn missed(router: &Router, waiting: &Waiting, agent_id: &AgentId) -> bool {
    let missed = Missed { book: &router.book, directory: &router.directory, now: router.now };
    missed.until(waiting, agent_id).is_some()
}

fn passed_over(
    router: &Router,
    waiting: &Waiting,
    chosen: &AgentId,
    taken: &BTreeSet<AgentId>,
) -> Vec<PassedOver> {
    let group = router.agents.get(chosen).map(|view| key(router, &waiting.want, chosen, view).group());
    let known = |agent_id: &AgentId| router.directory.agent(agent_id, router.now).is_some();
    let mut ranked: Vec<_> = router
        .agents
        .all()
        .filter(|(agent_id, view)| *agent_id != chosen && known(agent_id) && view.signed_in)
        .map(|(agent_id, view)| {
            let kept_back = taken.contains(agent_id) || router.keeps_back(agent_id);
            let key = key(router, &waiting.want, agent_id, view);
            let alike = waiting.want.selection.strategy == SelectionStrategy::LongestIdle
                && Some(key.group()) == group;
            let (nearness, reason) = if !skilled(router, agent_id, &waiting.want) {
                (5, PassedOverReason::LacksSkill)
            } else if !certified(router, agent_id, waiting) {
                (5, PassedOverReason::NotCertified)
            } else if held(router, agent_id, waiting) {
                (5, PassedOverReason::UnreadNews)
            } else if kept_back || !fits(router, agent_id, view, waiting.want.channel) {
                (3, PassedOverReason::Busy)
            } else if !view.ready {
                (3, PassedOverReason::NotReady)
            } else if waiting.want.channel == Channel::Voice && !view.reachable(router.now) {
                (2, PassedOverReason::NoDevice)
            } else if missed(router, waiting, agent_id) {
                (0, PassedOverReason::MissedThisContact)
            } else if !lent(router, waiting, agent_id, taken) {
                (1, PassedOverReason::NotLent)
            } else if waiting.wanted.is_some() {
                (1, PassedOverReason::AnotherWanted)
            } else if alike {
                (1, PassedOverReason::IdleLessLong)
            } else {
                (1, PassedOverReason::RanksBehind)
            };
            // Selection does not order agents who cannot serve the contact.
            let (key, idle_since) = match nearness {
                5 => (None, view.idle_since),
                3 => (Some(at_rest(router, &waiting.want, agent_id)), Timestamp(0)),
                _ => (Some(key), Timestamp(0)),
            };
            (nearness, key, idle_since, agent_id.clone(), reason)
        })
        .collect();
    ranked.sort();
    ranked.truncate(PASSED_OVER_MAX);
    ranked.into_iter().map(|(_, _, _, agent_id, reason)| PassedOver { agent_id, reason }).collect()
}
