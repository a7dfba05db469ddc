//! Why a contact still waits, and what would end its wait.

use crate::choose::certified::Barrier;
use crate::choose::dirty::Missed;
use crate::choose::pools::Availability;
use crate::choose::shares::ShareView;
use crate::engine::{Router, Timer};
use crate::offer::propose::passed_over;
use crate::state::expected::ExpectedWait;
use crate::state::switches::Switch;
use crate::state::waiting::Waiting;
use trunkline_model::facts::{PassedOver, QueueMode};
use trunkline_model::vocabulary::{
    AgentId, Clause, ContactId, Destination, SkillId, Timestamp, WantedAgent, WantedBecause,
};

/// The router's explanation of why a contact waits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation<'a> {
    pub waiting: &'a Waiting,
    /// Its place in its queue, from 1.
    pub place: u32,
    pub why: WaitReason,
    /// How many agents can serve it.
    pub staffing: Staffing,
    /// The closest candidates, and why each is not offered the contact; at most five.
    pub candidates: Vec<PassedOver>,
    /// The skills it needs that no agent of the cell has at any level.
    pub nobody_has: Vec<SkillId>,
    /// How many agents lack only the company's certification.
    pub uncertified_count: u32,
    /// How many signed-in agents could serve it but for unread news. For a contact with a wanted agent, only that agent counts.
    pub held_count: u32,
    pub next_step: Option<NextStep>,
    /// When the contact leaves if no agent serves it until then, and where it goes.
    pub unserved_exit: Option<(Timestamp, Destination)>,
    /// Its expected remaining wait in the queue; `None` while there is no estimate.
    pub expected: Option<ExpectedWait>,
    /// How the shares of companies affect its turn.
    pub share: ShareView,
}

/// The reason why a contact waits. If several reasons hold, the router names the first it finds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WaitReason {
    /// The contact is being offered: phones ring.
    Offered {
        /// The agents whose phones ring, and until when.
        to: Vec<(AgentId, Timestamp)>,
    },
    /// A reservation request for the contact is pending.
    Asked,
    /// The contact's plan sends it away, and its media node has not done so yet.
    Leaves { to: Destination },
    QueuePaused {
        /// The decision, with its author, time and reason.
        switch: Switch,
    },
    /// The contact's media node has no lease.
    NodeLost,
    /// The last attempt failed, and the router will try again.
    KeptBack {
        /// When the router tries again.
        until: Timestamp,
    },
    /// The contact's company has as many agents as it may have.
    HardQuota,
    /// The agents who are free are dedicated to another company, which cannot lend them now.
    NotLent,
    /// The contact wants one agent and waits for that agent.
    WaitsForAgent {
        /// The agent, the reason, and until when the contact waits.
        wanted: WantedAgent,
    },
    /// The agents with the skills, or all of them who are signed in, lack the company's certification.
    NotCertified,
    /// A signed-in agent with the skills is held for the company's unread news, and no other agent takes contacts.
    UnreadNews,
    /// No agent of the cell can do what the contact needs.
    NobodyCan,
    /// No agent who can serve the contact is signed in.
    NobodySignedIn,
    /// No signed-in agent who can serve the contact takes contacts.
    NobodyReady,
    /// Every agent who can serve the contact and takes contacts has one, or wrap-up.
    AllBusy,
    /// The agents who are free cannot be called.
    NoDevice,
    /// The agents who are free missed the contact a moment ago.
    Missed {
        /// When the first of them may be offered it again.
        until: Timestamp,
    },
}

/// How many agents can serve a contact, by availability.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Staffing {
    /// Agents of the directory who can serve it, signed in or not.
    pub able: u32,
    /// Agents who could be offered it now.
    pub available: u32,
    /// Agents who are free but cannot be called.
    pub no_device: u32,
    /// Agents who have a contact, wrap-up or an offer.
    pub busy: u32,
    pub not_ready: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NextStep {
    /// When the change takes effect.
    pub at: Timestamp,
    /// What the contact needs from then on.
    pub required_skills: Vec<Clause>,
    pub priority: i32,
    /// Where the contact goes; `None` when it stays.
    pub to: Option<Destination>,
}

impl Router {
    /// Why a contact still waits; `None` when it does not wait.
    pub fn explain(&self, contact_id: &ContactId) -> Option<Explanation<'_>> {
        let waiting = self.book.waiting(contact_id)?;
        let missed = Missed { book: &self.book, directory: &self.directory, now: self.now };
        let staffing = self.staffing(waiting);
        let place = self.book.place(&waiting.queue_id, &waiting.rank(contact_id));
        let why = self.why(contact_id, waiting, &staffing, &missed);
        let expected = self.expected_at(&waiting.queue_id, place).filter(|_| why.is_a_matter_of_time());
        Some(Explanation {
            waiting,
            place,
            why,
            staffing,
            candidates: passed_over(&self.pools, waiting, None, &missed),
            nobody_has: self.pools.unheard_of(&waiting.want).into_iter().cloned().collect(),
            uncertified_count: self.pools.barred(waiting.into(), Barrier::NotCertified).map(|_| 1).sum(),
            held_count: self.held_count(waiting),
            next_step: next_step(waiting),
            unserved_exit: self.unserved_exit(contact_id, waiting).map(|(at, way_out)| (at, way_out.to)),
            expected,
            share: self.share(waiting),
        })
    }

    fn held_count(&self, waiting: &Waiting) -> u32 {
        match &waiting.wanted {
            Some(wanted) => self.held(&wanted.agent_id, waiting).into(),
            None => self.pools.barred(waiting.into(), Barrier::UnreadNews).map(u32::from).sum(),
        }
    }

    fn share(&self, waiting: &Waiting) -> ShareView {
        let group = self.pools.shares.group(&waiting.company_id);
        ShareView {
            share: self.pools.shares.of_company(&waiting.company_id),
            at_work: self.pools.shares.at_work(group),
            claim: self.pools.shares.precedence(group).map(|(claim, _)| claim),
            others_first: self.pools.others_first(waiting.into(), group),
        }
    }

    /// How long a contact will still wait in its queue; `None` when it does not wait, is being offered, or
    /// the router cannot say.
    pub fn expected_wait(&self, contact_id: &ContactId) -> Option<ExpectedWait> {
        let waiting = self.book.waiting(contact_id).filter(|it| it.offers.is_empty())?;
        self.expected_at(&waiting.queue_id, self.book.place(&waiting.queue_id, &waiting.rank(contact_id)))
    }

    fn staffing(&self, waiting: &Waiting) -> Staffing {
        let counts = self.pools.staffing(waiting.into());
        let count = |nearness| counts.get(&nearness).copied().unwrap_or(0);
        Staffing {
            able: self.pools.able_count(waiting.into()),
            available: count(Availability::Available),
            no_device: count(Availability::NoDevice),
            busy: count(Availability::Busy),
            not_ready: count(Availability::NotReady),
        }
    }

    fn why(
        &self,
        contact_id: &ContactId,
        waiting: &Waiting,
        staffing: &Staffing,
        missed: &Missed<'_>,
    ) -> WaitReason {
        if !waiting.offers.is_empty() {
            let live = waiting.offers.iter().filter_map(|offer_id| self.book.offer(offer_id));
            return WaitReason::Offered { to: live.map(|it| (it.agent_id.clone(), it.expires_at)).collect() };
        }
        if self.pending.about_contact(contact_id) {
            return WaitReason::Asked;
        }
        if let Some(to) = waiting.leaves_for() {
            return WaitReason::Leaves { to: to.clone() };
        }
        if let Some(switch) = self.book.switch(&waiting.queue_id).filter(|it| it.mode == QueueMode::Paused) {
            return WaitReason::QueuePaused { switch: switch.clone() };
        }
        if self.nodes.address(&waiting.node_id).is_none() {
            return WaitReason::NodeLost;
        }
        if let Some(until) = self.timers.get(&Timer::ContactKeptBack(contact_id.clone())) {
            return WaitReason::KeptBack { until };
        }
        let Staffing { able, available, no_device, busy, not_ready } = *staffing;
        let group = self.pools.shares.group(&waiting.company_id);
        if able > 0 && self.pools.shares.precedence(group).is_none() {
            return WaitReason::HardQuota;
        }
        if let Some(wanted) = &waiting.wanted {
            return WaitReason::WaitsForAgent { wanted: wanted.clone() };
        }
        let until = waiting.missed.keys().filter_map(|agent_id| missed.until(waiting, agent_id)).min();
        let withheld = |(nearness, _, agent): (Availability, _, _)| {
            nearness == Availability::Available && !self.pools.lends(agent, || waiting.borrower())
        };
        let deserted = available + no_device + busy + not_ready == 0;
        match until {
            _ if available + busy == 0 && self.held_count(waiting) > 0 => WaitReason::UnreadNews,
            _ if deserted
                && self
                    .pools
                    .barred(waiting.into(), Barrier::NotCertified)
                    .any(|signed_in| signed_in || able == 0) =>
            {
                WaitReason::NotCertified
            }
            _ if able == 0 => WaitReason::NobodyCan,
            Some(until) if available > 0 => WaitReason::Missed { until },
            _ if available > 0 && self.pools.staff(waiting).any(withheld) => WaitReason::NotLent,
            _ if deserted => WaitReason::NobodySignedIn,
            _ if no_device > 0 && busy == 0 => WaitReason::NoDevice,
            _ if busy == 0 => WaitReason::NobodyReady,
            _ => WaitReason::AllBusy,
        }
    }
}

fn next_step(waiting: &Waiting) -> Option<NextStep> {
    let after = waiting.plan.next_change_after(waiting.step_at_ms)?;
    let (required, priority) = &waiting.came_with;
    let state = waiting.plan.at(required, *priority, after);
    Some(NextStep {
        at: waiting.plan_from + after,
        required_skills: state.required_skills,
        priority: state.priority,
        to: state.to,
    })
}

impl WaitReason {
    /// Whether the contact will be served in its turn if things go on as before. If not, an agent or a person
    /// has to do something first.
    const fn is_a_matter_of_time(&self) -> bool {
        match self {
            Self::Offered { .. }
            | Self::Asked
            | Self::KeptBack { .. }
            | Self::HardQuota
            | Self::NotLent
            | Self::WaitsForAgent { .. }
            | Self::AllBusy
            | Self::Missed { .. } => true,
            Self::Leaves { .. }
            | Self::QueuePaused { .. }
            | Self::NodeLost
            | Self::NotCertified
            | Self::UnreadNews
            | Self::NobodyCan
            | Self::NobodySignedIn
            | Self::NobodyReady
            | Self::NoDevice => false,
        }
    }

    pub const fn as_str(&self) -> &'static str {
        match self {
            Self::Offered { .. } => "offered",
            Self::Asked => "asked",
            Self::Leaves { .. } => "leaves",
            Self::QueuePaused { .. } => "queue_paused",
            Self::NodeLost => "node_lost",
            Self::KeptBack { .. } => "kept_back",
            Self::HardQuota => "hard_quota",
            Self::NotLent => "not_lent",
            Self::WaitsForAgent { .. } => "waits_for_agent",
            Self::NotCertified => "not_certified",
            Self::UnreadNews => "unread_news",
            Self::NobodyCan => "nobody_can",
            Self::NobodySignedIn => "nobody_signed_in",
            Self::NobodyReady => "nobody_ready",
            Self::AllBusy => "all_busy",
            Self::NoDevice => "no_device",
            Self::Missed { .. } => "missed",
        }
    }
}

impl Explanation<'_> {
    /// What would end the contact's wait, each as a sentence.
    pub fn releases(&self) -> Vec<String> {
        let needs = |clauses: &[Clause]| match clauses {
            [] => "no skill".to_owned(),
            some => some.iter().map(ToString::to_string).collect::<Vec<_>>().join(" and "),
        };
        let Staffing { able, available: _, no_device, busy, not_ready } = self.staffing;
        let away =
            able.saturating_sub(self.staffing.available + no_device + busy + not_ready + self.held_count);
        let one_of = |count: u32, deed: &str| match count {
            0 => None,
            1 => Some(format!("an agent {deed}")),
            more => Some(format!("one of {more} agents {deed}")),
        };
        let mut releases = match &self.why {
            WaitReason::Offered { to } => {
                to.iter().map(|(agent_id, until)| format!("{agent_id} answers before {until}")).collect()
            }
            WaitReason::Asked => vec!["agent-state reserves an agent for it".to_owned()],
            WaitReason::Leaves { to } => vec![format!("its media node sends it to {to}")],
            WaitReason::QueuePaused { .. } => vec![format!("{} is resumed", self.waiting.queue_id)],
            WaitReason::NodeLost => vec!["its media node is back".to_owned()],
            WaitReason::KeptBack { until } => vec![format!("routing tries again, at {until}")],
            WaitReason::WaitsForAgent { wanted: WantedAgent { agent_id, until, because, .. } } => {
                let free = if matches!(because, WantedBecause::Promised | WantedBecause::Consulted) {
                    "comes to work and is"
                } else {
                    "becomes"
                };
                vec![
                    match self.held_count {
                        0 => format!("{agent_id} {free} free"),
                        _ => format!("{agent_id} confirms the overdue news"),
                    },
                    format!("any agent who can serve it may get it, from {until} on"),
                ]
            }
            WaitReason::Missed { until } => {
                vec![format!("an agent who missed it may be offered it again, at {until}")]
            }
            WaitReason::NobodyCan if self.waiting.want.required.is_empty() => {
                vec!["an agent is defined who can serve it".to_owned()]
            }
            WaitReason::NobodyCan => {
                vec![format!("an agent is defined who has {}", needs(&self.waiting.want.required))]
            }
            WaitReason::NotLent => vec!["the company of a free agent can lend it".to_owned()],
            WaitReason::HardQuota => {
                one_of(self.share.at_work, "at work for its company becomes free").into_iter().collect()
            }
            WaitReason::NotCertified
            | WaitReason::UnreadNews
            | WaitReason::NobodySignedIn
            | WaitReason::NobodyReady
            | WaitReason::AllBusy
            | WaitReason::NoDevice => Vec::new(),
        };
        let by_itself = matches!(
            self.why,
            WaitReason::Offered { .. }
                | WaitReason::Asked
                | WaitReason::Leaves { .. }
                | WaitReason::QueuePaused { .. }
                | WaitReason::NodeLost
                | WaitReason::WaitsForAgent { .. }
                | WaitReason::HardQuota
        );
        if !by_itself {
            releases.extend(one_of(busy, "who can serve it becomes free"));
            releases.extend(one_of(not_ready, "who can serve it becomes ready"));
            releases.extend(one_of(no_device, "who can serve it has a phone again"));
            releases.extend(one_of(away, "who can serve it signs in"));
            releases.extend(one_of(self.held_count, "with its skills confirms the overdue news"));
            let certified = format!("with its skills is certified for {}", self.waiting.company_id);
            releases.extend(one_of(self.uncertified_count, &certified));
        }
        if let Some((at, to)) = &self.unserved_exit {
            releases.push(format!("it goes to {to} at {at}, if no agent serves it before"));
        }
        if let Some(next) = &self.next_step {
            releases.push(match &next.to {
                Some(to) => format!("it goes to {to} at {}", next.at),
                None if next.required_skills == self.waiting.want.required => {
                    format!("its priority becomes {} at {}", next.priority, next.at)
                }
                None => format!("it needs {} from {} on", needs(&next.required_skills), next.at),
            });
        }
        releases
    }
}
