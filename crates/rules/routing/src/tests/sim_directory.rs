//! The definitions of the small world in `sim.rs`: agents, companies that share them or not, and queues with
//! or without a plan.

use super::bench::*;
use super::shares::sharing;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

pub(crate) const AGENTS: [(&str, &[&str]); 4] =
    [("anna", &["german", "english"]), ("bert", &["german"]), ("cora", &["english"]), ("dora", &["german"])];

/// The first company has the only queue, unless the companies share the agents.
static COMPANIES: [&str; 3] = [QUEUE, "borealis", "cygnus"];

/// Small enough that some contacts find their queue full.
pub(crate) const WAITING_COUNT_MAX: u32 = 5;

/// The most phones that ring for one contact.
pub(crate) const RINGS_AT_ONCE: usize = 3;

fn shared(which: u16) -> bool {
    which & 0x100 != 0
}

/// The queues. Each belongs to the company of its name.
pub(crate) fn queues(which: u16) -> &'static [&'static str] {
    if shared(which) { &COMPANIES } else { &COMPANIES[..1] }
}

/// What each agent serves: only calls, or digital contacts too.
pub(crate) fn channels(which: u16) -> Vec<ChannelRule> {
    use Channel::{Chat, Email, Voice};
    let rule = |channel, capacity, interrupted_by: &[Channel]| ChannelRule {
        channel,
        capacity,
        interrupted_by: interrupted_by.iter().copied().collect(),
    };
    match which & 0x400 {
        0 => Vec::new(),
        _ => vec![rule(Voice, 1, &[]), rule(Chat, 2, &[]), rule(Email, 3, &[Voice, Chat])],
    }
}

/// The channel of the contacts that come to a queue.
fn channel(which: u16, queue_id: &QueueId) -> Channel {
    let written = if queue_id.as_str().ends_with(COMPANIES[2]) { Channel::Email } else { Channel::Chat };
    let calls = which & 0x400 == 0 || shared(which) && queue_id.as_str().ends_with(QUEUE);
    if calls { Channel::Voice } else { written }
}

/// The definitions that `which` stands for. The whole number chooses a strategy, and single bits switch the
/// options.
pub(crate) fn definitions(which: u16) -> Vec<DirectoryFact> {
    let mut definitions = AGENTS.map(|(name, skills)| serving(agent(name, skills), channels(which))).to_vec();
    definitions.push(served(queue(QUEUE), which));
    if shared(which) {
        let guaranteed = Share { guaranteed_agent_count: 2, ..Share::default() };
        let bounded = match which & 0x200 {
            0 => Share { quota_agent_count: 1, ..Share::default() },
            _ => Share { guaranteed_agent_count: 1, agent_count_max: 1, ..Share::default() },
        };
        let shares = [(COMPANIES[1], guaranteed), (COMPANIES[2], bounded)];
        let companies = shares.into_iter().flat_map(|(name, share)| sharing(name, share));
        definitions.extend(companies.map(|fact| served(fact, which)));
    }
    definitions
}

/// The same agent, who serves these channels.
pub(crate) fn serving(agent: DirectoryFact, channels: Vec<ChannelRule>) -> DirectoryFact {
    match agent {
        DirectoryFact::AgentDefined(agent) => DirectoryFact::AgentDefined(Agent { channels, ..agent }),
        other => other,
    }
}

fn served(queue: DirectoryFact, which: u16) -> DirectoryFact {
    let strategy = SelectionStrategy::ALL[usize::from(which) % SelectionStrategy::ALL.len()];
    let step = |after_ms, needs: &[&str], priority| Step {
        after_ms: Millis(after_ms),
        required_skills: Some(clauses(needs)),
        priority,
        ..Step::default()
    };
    let prefer = if which & 0x10 == 0 { vec![] } else { clauses(&["english >= 5 or german 1-3"]) };
    let mut plan = QueuePlan {
        selection: Selection { strategy, prefer, ..Selection::default() },
        ..QueuePlan::default()
    };
    if which & 0x20 != 0 {
        plan.steps = vec![step(1_500, &["german or english"], None), step(4_000, &[], Some(-2))];
    }
    plan.ring = match which & 0x88 {
        0 => Ring::default(),
        0x08 => Ring { at_once: 2, most: 2, ..Ring::default() },
        some => Ring {
            at_once: if some == 0x80 { 1 } else { 2 },
            one_more_every_ms: Millis(1_000),
            most: RINGS_AT_ONCE as u32,
        },
    };
    if which & 0x40 != 0 {
        plan.ageing = Some(Ageing { every_ms: Millis(2_000), by: 1, most: 3 });
        let exit = |unserved, after_ms| {
            let when = ExitCause::Unserved(unserved);
            Exit { when, after_ms: Millis(after_ms), to: Destination::end() }
        };
        plan.exits = vec![exit(Unserved::NobodySignedIn, 0), exit(Unserved::NobodyReady, 3_000)];
    }
    if which & 0x80 != 0 {
        let (within_ms, for_ms) = (Millis(20_000), Millis(3_000));
        plan.pullable = true;
        plan.last_agent = Some(LastAgent { within_ms, for_ms, wait_if_busy: which & 0x08 != 0 });
    }
    match queue {
        DirectoryFact::QueueDefined(queue) => {
            plan.channel = channel(which, &queue.queue_id);
            DirectoryFact::QueueDefined(Queue { plan, waiting_count_max: WAITING_COUNT_MAX, ..queue })
        }
        other => other,
    }
}
