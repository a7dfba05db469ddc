//! Whether an agent may call a colleague or a customer, and for which queue. The queue's company pays for the call, so it is never
//! guessed.

mod lines;
mod policy;

pub use self::lines::{LineCounts, TrunkLines};
pub use self::policy::{
    CallKind, DailyCounts, DialContext, DialDenial, DialPermit, DialPolicy, DialRequest, LimitSubject,
};
use crate::input::Target;
use trunkline_directory_rules::{Directory, NumberSource};
use trunkline_model::facts::{Agent, Queue};
use trunkline_model::vocabulary::{
    AgentId, CallbackTerms, CalledFirst, CallingHours, Channel, Millis, OfferId, Owner, PhoneNumber, QueueId,
    Timestamp, level_of,
};

/// How long a placed call waits for its agent to be ready.
const WAITS_FOR: Millis = Millis(60_000);
/// How long the customer's phone rings.
const RINGS_FOR: Millis = Millis(60_000);

/// How an agent names the queue for which it calls.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallFor {
    Queue(QueueId),
    /// By the last digits of a number that leads to it.
    Number(String),
    /// Not at all: the agent works for one company.
    Unnamed,
}

/// An agent's state at agent-state, as far as calls to and from it are concerned.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Availability {
    /// It has no session.
    SignedOut,
    NotReady,
    InternalCall,
    /// It has a caller by this offer, or its phone rings for one.
    OnCall(OfferId),
    /// It does wrap-up, or has digital contacts.
    Working,
    /// It is ready. Also when agent-state does not answer: it decides later, when routing asks for the agent.
    Ready,
}

impl Availability {
    /// Whether the agent's phone is in use.
    pub fn on_call(&self) -> bool {
        matches!(self, Self::InternalCall | Self::OnCall(_))
    }
}

/// Why an agent cannot place a call.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DialRefusal {
    #[error(transparent)]
    Denied(#[from] DialDenial),
    #[error("the agent serves no such queue for calls")]
    NoQueue,
    #[error("the agent works for several companies: name the queue to call for")]
    SeveralCompanies,
    #[error("an agent must be signed in and ready to call a customer")]
    NotReady,
    #[error("{0} has no registered phone")]
    NoPhone(AgentId),
    #[error("{0} is on a call")]
    Busy(AgentId),
    #[error("an agent calls neither a queue nor its own phone")]
    OwnNumber,
}

impl DialRefusal {
    pub const fn sip_status(&self) -> u16 {
        match self {
            Self::SeveralCompanies => 485,
            Self::NoQueue => 404,
            Self::Denied(why) => why.sip_status(),
            Self::NotReady | Self::OwnNumber => 403,
            Self::NoPhone(_) => 480,
            Self::Busy(_) => 486,
        }
    }
}

/// An agent that places a call or is called.
pub struct DialParty<'a> {
    pub agent_id: &'a AgentId,
    pub availability: Availability,
    pub has_device: bool,
}

impl DialParty<'_> {
    /// Checks a call to a colleague. Breaks and sessions do not matter for it.
    pub fn may_call_colleague(&self, colleague: &DialParty<'_>) -> Result<(), DialRefusal> {
        if self.agent_id == colleague.agent_id {
            return Err(DialRefusal::OwnNumber);
        }
        let check = |party: &DialParty<'_>| match party.has_device {
            false => Err(DialRefusal::NoPhone(party.agent_id.clone())),
            true if party.availability.on_call() => Err(DialRefusal::Busy(party.agent_id.clone())),
            true => Ok(()),
        };
        check(self).and_then(|()| check(colleague))
    }

    /// Checks the agent's state for a call to a customer. A call from a desk waits for the end of a break; on a phone the agent
    /// would listen to silence meanwhile.
    pub fn may_call_customer(&self, from_phone: bool) -> Result<(), DialRefusal> {
        match self.availability {
            Availability::SignedOut => Err(DialRefusal::NotReady),
            Availability::NotReady | Availability::InternalCall if from_phone => Err(DialRefusal::NotReady),
            _ if !self.has_device => Err(DialRefusal::NoPhone(self.agent_id.clone())),
            _ => Ok(()),
        }
    }
}

/// Resolves what an agent dials: a colleague by its SIP user, a queue by one of its numbers, or an external number.
pub fn dialled_target(directory: &Directory, user: &str, at: Timestamp) -> Option<Target> {
    if let Some(agent) = directory.agent_by_sip_user(user, at) {
        return Some(Target::Agent(agent.agent_id.clone()));
    }
    let number = crate::number_plan::typed(directory, user, at)?;
    let flow = directory.number(&number, at).and_then(|it| directory.flow(&it.flow_id, at));
    Some(flow.map_or_else(|| Target::Number(number), |flow| Target::Queue(flow.queue_id.clone())))
}

/// Whether an agent has the skills of a queue, is in the cell of its company, and has the certification that the company requires.
pub fn serves(directory: &Directory, agent: &Agent, queue: &Queue, at: Timestamp) -> bool {
    let cell = directory.company(&queue.company_id, at).map(|company| company.cell);
    let level = |skill_id: &_| level_of(&agent.skills, skill_id);
    cell == Some(agent.cell)
        && directory.certified(&agent.agent_id, &queue.company_id, at)
        && queue.required_skills.iter().all(|clause| clause.holds(level))
}

/// The queues for which an agent can call customers, in the order of their ids. None when no rule allows any number.
pub fn queues_to_call_for<'a>(directory: &'a Directory, agent_id: &AgentId, at: Timestamp) -> Vec<&'a Queue> {
    let allowed = directory.operator(at).is_some_and(|it| it.call_rules.iter().any(|rule| rule.allowed));
    let Some(agent) = directory.agent(agent_id, at).filter(|_| allowed) else { return Vec::new() };
    let for_calls = directory.queues(at).filter(|queue| queue.plan.channel == Channel::Voice);
    for_calls.filter(|queue| serves(directory, agent, queue, at)).collect()
}

/// The queue for which an agent calls a number. Of several queues of one company that fit, it is the first.
pub fn queue_to_call_for<'a>(
    directory: &'a Directory,
    agent_id: &AgentId,
    number: &PhoneNumber,
    named: &CallFor,
    at: Timestamp,
) -> Result<&'a Queue, DialRefusal> {
    directory.check_number(number, NumberSource::Agent, at).map_err(DialDenial::from)?;
    let fits = |queue: &&Queue| match named {
        CallFor::Queue(queue_id) => queue.queue_id == *queue_id,
        CallFor::Number(digits) => directory
            .numbers(at)
            .filter(|it| it.number.reveal().ends_with(digits.as_str()))
            .filter_map(|it| directory.flow(&it.flow_id, at))
            .any(|flow| flow.queue_id == queue.queue_id),
        CallFor::Unnamed => true,
    };
    let mut queues = queues_to_call_for(directory, agent_id, at).into_iter().filter(fits);
    let first = queues.next().ok_or(DialRefusal::NoQueue)?;
    let one_company = queues.all(|queue| queue.company_id == first.company_id);
    one_company.then_some(first).ok_or(DialRefusal::SeveralCompanies)
}

/// The terms and the owner of a call that an agent places now. The agent owns it for longer than it can wait and ring, so
/// that routing offers it to no other agent.
pub fn placed_terms(agent_id: AgentId, now: Timestamp) -> (CallbackTerms, Owner) {
    let terms = CallbackTerms {
        prompt: String::new(),
        first: CalledFirst::Agent,
        attempts_max: 1,
        retry_ms: Millis::ZERO,
        ring_ms: RINGS_FOR,
        within_ms: WAITS_FOR,
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    };
    (terms, Owner { agent_id, until: now + WAITS_FOR + RINGS_FOR + WAITS_FOR })
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_directory_rules::NumberRefusal;
    use trunkline_model::facts::{CallRule, DirectoryFact, Flow, Operator};
    use trunkline_model::kernel::Decider;
    use trunkline_model::samples::{self, id};

    /// Anna works for both companies, Ben for Boreal.
    fn directory() -> Directory {
        let rule = |prefix: &str, allowed| CallRule { prefix: prefix.to_owned(), allowed };
        let call_rules = vec![rule("+49", true), rule("+49900", false)];
        let mut facts = vec![DirectoryFact::OperatorDefined(Operator { call_rules, ..samples::operator() })];
        for (name, number) in [("aurora", "+4930100100"), ("boreal", "+4930100200")] {
            let queue = Queue {
                company_id: id(&format!("cmp_{name}")),
                required_skills: vec![format!("skl_{name}").parse().unwrap()],
                ..samples::queue(name)
            };
            facts.extend([
                DirectoryFact::CompanyDefined(samples::company(name)),
                DirectoryFact::FlowDefined(Flow { queue_id: queue.queue_id.clone(), ..samples::flow(name) }),
                DirectoryFact::QueueDefined(queue),
                DirectoryFact::NumberDefined(samples::number(number, name)),
            ]);
        }
        for (name, skills) in [("anna", &["skl_aurora", "skl_boreal"][..]), ("ben", &["skl_boreal"])] {
            let skills = skills.iter().map(|it| it.parse().unwrap()).collect();
            facts.push(DirectoryFact::AgentDefined(Agent { skills, ..samples::agent(name) }));
        }
        let mut directory = Directory::default();
        facts.iter().for_each(|fact| directory.evolve(fact));
        directory
    }

    #[test]
    fn an_agent_places_calls_for_a_company_with_an_exam_only_while_certified() {
        use trunkline_model::facts::Company;
        let mut directory = directory();
        let company = Company { exam: Some(Box::new(samples::exam("boreal"))), ..samples::company("boreal") };
        directory.evolve(&DirectoryFact::CompanyDefined(company));
        directory.evolve(&DirectoryFact::CertificationGranted(samples::certification(
            "ben",
            "boreal",
            Timestamp(5),
        )));
        let counts = [4, 5].map(|at| queues_to_call_for(&directory, &id("agt_ben"), Timestamp(at)).len());
        assert_eq!(counts, [1, 0]);
    }

    #[test]
    fn an_agent_calls_allowed_numbers_for_a_company_that_is_beyond_doubt() {
        let directory = directory();
        let by_number = |digits: &str| CallFor::Number(digits.to_owned());
        let denied = |why| Err(DialRefusal::Denied(DialDenial::Number(why)));
        for (agent, number, named, queue) in [
            ("agt_ben", "+49307770", CallFor::Unnamed, Ok("que_boreal")),
            ("agt_anna", "+49307770", CallFor::Unnamed, Err(DialRefusal::SeveralCompanies)),
            ("agt_anna", "+49307770", CallFor::Queue(id("que_boreal")), Ok("que_boreal")),
            ("agt_anna", "+49307770", by_number("200"), Ok("que_boreal")),
            ("agt_anna", "+49307770", by_number("00"), Err(DialRefusal::SeveralCompanies)),
            ("agt_ben", "+49307770", by_number("100"), Err(DialRefusal::NoQueue)),
            ("agt_ben", "+49307770", CallFor::Queue(id("que_aurora")), Err(DialRefusal::NoQueue)),
            ("agt_zoe", "+49307770", CallFor::Unnamed, Err(DialRefusal::NoQueue)),
            ("agt_ben", "+499007770", CallFor::Unnamed, denied(NumberRefusal::Barred)),
            ("agt_ben", "+12125550100", CallFor::Unnamed, denied(NumberRefusal::NoRule)),
        ] {
            let found =
                queue_to_call_for(&directory, &id(agent), &samples::phone(number), &named, Timestamp(1));
            assert_eq!(found.map(|it| it.queue_id.as_str()), queue, "{agent} calls {number} for {named:?}");
        }
    }
}
