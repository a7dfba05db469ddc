//! An agent's time by account and by quarter-hour.

use std::collections::VecDeque;

use proptest::collection::vec;

use super::*;
use trunkline_model::facts::{OutageCause, Outcome};
use trunkline_model::vocabulary::{Cell, Channel, SessionId};

#[test]
fn time_is_booked_by_quarter_hour_and_adds_up_to_the_whole() {
    let minute = 60_000;
    let facts = [
        (10 * minute, agent_fact(0, 0, 1)), // signed in
        (20 * minute, agent_fact(2, 0, 1)), // ready
        (50 * minute, agent_fact(1, 0, 1)), // signed out
    ];
    let mut reporting = report(&[], &facts, &[]);
    let quarters = reporting.agents.take_quarters();
    let minutes = |it: &Quarter| it.booked.values().copied().sum::<Millis>().0 / minute;
    let found: Vec<(i64, i64)> = quarters.iter().map(|((at, _), it)| (at.0 / minute, minutes(it))).collect();
    assert_eq!(found, [(0, 5), (15, 15), (30, 15), (45, 5)]);
    let mut sum = Quarter::default();
    quarters.values().for_each(|it| sum.merge(it));
    assert_eq!(sum.booked, reporting.agents.sheets()[&agent(0)].booked);
}

#[test]
fn a_session_is_booked_on_the_first_activity_that_applies() {
    let call = call(1, 1, 1);
    let contacts = [
        (30, call.arrived()),
        (30, call.requested()),
        (35, call.connected()),
        (95, call.disconnected()),
        (95, call.ended(ContactEndCause::Completed)),
    ];
    let facts = [
        (0, agent_fact(0, 0, 1)),   // signed in: paused
        (10, agent_fact(2, 0, 1)),  // ready: idle
        (30, agent_fact(4, 0, 1)),  // reserved: ring
        (35, agent_fact(5, 0, 1)),  // accepted: talk
        (40, agent_fact(3, 0, 1)),  // lunch, after this contact: still talk
        (50, agent_fact(9, 0, 1)),  // on hold
        (58, agent_fact(10, 0, 1)), // retrieved: talk
        (95, agent_fact(6, 0, 1)),  // released …
        (95, agent_fact(7, 0, 1)),  // … into wrap-up
        (115, agent_fact(8, 0, 1)), // over: paused for lunch
        (215, agent_fact(1, 0, 1)), // signed out
    ];
    let reporting = report(&contacts, &facts, &[]);
    let line = |(it, ms): (&Account, &Millis)| {
        let company = it.company_id.as_ref().map_or("-", CompanyId::as_str);
        format!("{} {} {} {}", it.activity.as_str(), it.reason, company, ms.0)
    };
    assert_eq!(
        reporting.agents.sheets()[&agent(0)].booked.iter().map(line).collect::<Vec<_>>(),
        [
            "ring  cmp_aurora 5",
            "talk  cmp_aurora 52",
            "hold  cmp_aurora 8",
            "wrap_up  cmp_aurora 20",
            "paused lunch - 100",
            "paused signed in - 10",
            "idle  - 20"
        ]
    );
}

/// An offer, which may overlap others and outlast its session. Times are in milliseconds.
#[derive(Debug, Clone)]
struct OfferPlan {
    channel: Channel,
    /// Before the offer, then ringing, talk, hold and wrap-up.
    spans: [i64; 5],
    /// `CallerGone` for an offer that only rings.
    outcome: ReleaseOutcome,
    /// How far the clock of the contacts log is ahead.
    skew: i64,
}

#[derive(Debug, Clone)]
struct SessionPlan {
    length: i64,
    offers: Vec<OfferPlan>,
    /// Changes of presence and outages, each with its time in the session.
    changes: Vec<(i64, u8)>,
}

fn session_plan() -> impl Strategy<Value = SessionPlan> {
    use ReleaseOutcome::{CallerGone, Completed, MediaLost};
    let channel = proptest::sample::select(Channel::ALL.to_vec());
    let outcome = proptest::sample::select(vec![Completed, Completed, CallerGone, MediaLost]);
    let span = || prop_oneof![1 => Just(0), 4 => 0_i64..200_000];
    let offer = (channel, [span(), span(), span(), span(), span()], outcome, -2_000_i64..2_000)
        .prop_map(|(channel, spans, outcome, skew)| OfferPlan { channel, spans, outcome, skew });
    (1_i64..1_200_000, vec(offer, 0..5), vec((0_i64..600_000, 0_u8..6), 0..6))
        .prop_map(|(length, offers, changes)| SessionPlan { length, offers, changes })
}

/// The facts of one agent and of the agent's contacts, each record with its time.
#[derive(Default)]
struct AgentDay {
    agents: Vec<(i64, Vec<AgentFact>)>,
    contacts: Vec<(i64, ContactFact)>,
    signed_in_ms: i64,
}

/// All plans are over by then.
const UNTIL: i64 = 6_000_000;

impl AgentDay {
    /// The last session goes on until [`UNTIL`], unless the agent `signs_out`.
    fn new(agent_id: &AgentId, sessions: &[SessionPlan], signs_out: bool) -> Self {
        let (mut day, mut from) = (Self::default(), 0);
        for (nth, plan) in sessions.iter().enumerate() {
            let ends = signs_out || nth + 1 < sessions.len();
            let to = if ends { from + plan.length } else { UNTIL };
            let name = format!("{}-{nth}", agent_id.as_str().trim_start_matches("agt_"));
            let (agent_id, session_id): (_, SessionId) = (agent_id.clone(), id(&format!("ses_{name}")));
            let signed_in = AgentFact::AgentSignedIn {
                agent_id: agent_id.clone(),
                session_id: session_id.clone(),
                site_id: None,
            };
            day.agents.push((from, vec![signed_in]));
            day.agents.extend(
                plan.changes.iter().map(|(at, op)| (from + at, vec![change(&agent_id, *op, from + at / 2)])),
            );
            for (nth, offer) in plan.offers.iter().enumerate() {
                day.offer(
                    &Call { agent_id: agent_id.clone(), ..samples::call(&format!("{name}-{nth}")) },
                    offer,
                    from,
                    to,
                );
            }
            day.agents.retain(|(at, _)| *at <= to);
            day.agents.extend(ends.then(|| {
                (to, vec![AgentFact::AgentSignedOut { agent_id, session_id, reason: String::new() }])
            }));
            day.signed_in_ms += to - from;
            from = to + 60_000;
        }
        day.agents.sort_by_key(|(at, _)| *at);
        day.contacts.sort_by_key(|(at, _)| *at);
        day
    }

    fn offer(&mut self, call: &Call, plan: &OfferPlan, mut at: i64, signed_out_at: i64) {
        let [offered, answered, held, left, wrapped_up] = plan.spans.map(|span| {
            at += span;
            at
        });
        let mut reserved = call.reserved();
        if let AgentFact::AgentReserved { channel, .. } = &mut reserved {
            *channel = plan.channel;
        }
        self.agents.push((offered, vec![reserved]));
        self.contacts.extend([call.arrived(), call.requested()].map(|it| (offered - 2_000, it)));
        if plan.outcome == ReleaseOutcome::CallerGone || signed_out_at < answered {
            self.agents.push((answered, vec![call.released(ReleaseOutcome::CallerGone)]));
            self.contacts.push((answered + plan.skew, call.ended(ContactEndCause::Abandoned)));
            return;
        }
        self.agents.extend([
            (answered, vec![call.accepted()]),
            (held, vec![call.held(true)]),
            (left, vec![call.released(plan.outcome), call.wrapping_up(wrapped_up)]),
            (wrapped_up, vec![call.wrapped_up()]),
        ]);
        self.contacts.push((answered + plan.skew, call.connected()));
        self.contacts.extend(
            [call.disconnected(), call.ended(ContactEndCause::Completed)].map(|it| (left + plan.skew, it)),
        );
    }

    /// The contacts log and the agents log of the agent's cell.
    fn logs(&self, cell: Cell) -> [VecDeque<LogRecord>; 2] {
        let mut pen = FactRecorder::default();
        let contacts = self.contacts.iter().map(|(at, fact)| {
            let mut event = pen.write(*at, fact.clone());
            event.meta.cell = cell;
            LogRecord::Contacts(Box::new(event))
        });
        let contacts = contacts.collect();
        let agents = self.agents.iter().map(|(at, facts)| {
            let mut outcome = pen.outcome(*at, facts.clone());
            outcome.facts.iter_mut().for_each(|it| it.meta.cell = cell);
            LogRecord::Agents(outcome)
        });
        [contacts, agents.collect()]
    }
}

fn change(agent_id: &AgentId, op: u8, since: i64) -> AgentFact {
    let cause = if op.is_multiple_of(2) { OutageCause::Cluster } else { OutageCause::Desktop };
    let agent_id = agent_id.clone();
    match op {
        0 => AgentFact::AgentBecameReady { agent_id },
        1 => AgentFact::AgentBecameNotReady { agent_id, reason: "lunch".into(), until: None },
        2 | 3 => AgentFact::OutageBegan { agent_id, cause, since: Timestamp(since) },
        _ => AgentFact::OutageEnded { agent_id, cause },
    }
}

enum LogRecord {
    Contacts(Box<Recorded<ContactFact>>),
    Agents(Outcome<AgentFact>),
}

/// Folds the logs of all agents' cells. Each choice names the log that is read next, and whether an earlier record is repeated.
fn fold(days: &[AgentDay], choices: &[(u8, bool)]) -> Reporting {
    let mut logs: Vec<_> = (0..).zip(days).flat_map(|(cell, day)| day.logs(Cell(cell))).collect();
    let (mut reporting, mut read) = (Reporting::default(), Vec::new());
    for &(choice, repeat) in choices.iter().cycle() {
        logs.retain(|it| !it.is_empty());
        let Some(nth) = usize::from(choice).checked_rem(logs.len()) else { break };
        read.extend(logs[nth].pop_front());
        for record in read.last().into_iter().chain(repeat.then(|| &read[usize::from(choice) % read.len()])) {
            match record {
                LogRecord::Contacts(event) => reporting.fold_contact(event),
                LogRecord::Agents(outcome) => reporting.fold_agents(outcome),
            };
        }
    }
    reporting
}

proptest! {
    #[test]
    fn agent_time_is_the_wall_clock_of_the_sessions_in_any_interleaving(
        plans in vec((vec(session_plan(), 1..4), any::<bool>()), 1..3),
        choices in vec((any::<u8>(), any::<bool>()), 1..40),
    ) {
        let day = |(nth, (sessions, signs_out)): (u8, &(Vec<_>, _))| AgentDay::new(&agent(nth), sessions, *signs_out);
        let days: Vec<AgentDay> = (0..).zip(&plans).map(day).collect();
        let mixed = fold(&days, &choices);
        let sheets = mixed.agents.sheets_until(Timestamp(UNTIL));
        let open = mixed.agents.open_quarters(Timestamp(i64::MIN)..Timestamp(UNTIL), |_| true);
        for (nth, day) in (0..).zip(&days) {
            let booked = &sheets[&agent(nth)].booked;
            prop_assert_eq!(booked.values().copied().sum::<Millis>(), Millis(day.signed_in_ms));
            let mut sum = Quarter::default();
            let quarters = mixed.agents.quarters().iter().chain(&open).filter(|((_, it), _)| *it == agent(nth));
            quarters.for_each(|(_, it)| sum.merge_with_spans(it));
            prop_assert_eq!(&sum.booked, booked);
            prop_assert_eq!(sum.spans.iter().map(|it| it.to.since(it.from)).sum::<Millis>(), Millis(day.signed_in_ms));
        }
        // 0 reads each cell's contacts first, and 11 its agents' facts.
        for choice in [0, 11] {
            let other = fold(&days, &[(choice, false)]);
            prop_assert_eq!(other.agents.sheets(), mixed.agents.sheets());
            prop_assert_eq!(other.agents.quarters(), mixed.agents.quarters());
            prop_assert_eq!(all_cells(&other), all_cells(&mixed));
            prop_assert_eq!(other.state_hash(), mixed.state_hash());
        }
    }
}
