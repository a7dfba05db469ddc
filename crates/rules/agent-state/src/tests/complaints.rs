//! Common complaints of agents and supervisors about other systems. Each is a test, named after what it prevents.
//!
//! `services/agent-state/tests/it/three.rs` and `services/trunkline/tests/it/kill.rs` test restarts with real processes.

use super::*;
use trunkline_model::facts::AgentFact;

impl World {
    /// Whether an offer of a contact would be granted, and if not, why.
    fn offer(&mut self, now: i64, name: &str, contact: &str) -> Result<u64, &'static str> {
        match self.at(now, reserve(&[wish(name, contact, "main", now + 10_000)])) {
            Ok(CommandResult::Reserved { answers }) => {
                answers[0].granted.clone().map_err(|rejection| rejection.code())
            }
            other => panic!("{other:?}"),
        }
    }

    /// Advances time while routing and the media node renew their leases.
    fn pass_until(&mut self, until: i64) {
        while self.now < until {
            let now = until.min(self.now + 100_000);
            for (resource, holder, epoch) in [("routing/0", "nod_r", 2), ("media/nod_m", "nod_m", 3)] {
                let (resource, holder) = (resource.to_owned(), node(holder));
                let epoch = Epoch(epoch);
                self.go(&[(now, Action::RenewLease { resource, holder, epoch, ttl: Millis(300_000) })]);
            }
        }
    }

    /// The machine restored from a snapshot, as on another replica or after a restart.
    fn restarted(&self) -> Machine {
        Machine::from_state(self.machine.state().clone())
    }
}

/// Prevents: an agent stuck in "incall" for ever because the end of the call was lost.
#[test]
fn nobody_is_locked_in_a_call_whose_end_never_comes() {
    let mut world = World::after(&talking());
    // The media node dies during the call and never reports its end: the lease lapses, then the grace period.
    world.go(&[(300_000, Action::Expire)]);
    assert_eq!(world.does("anna"), Activity::Talking, "unconfirmed: not given away, not free");
    world.go(&[(310_000, Action::Expire)]);
    assert_eq!(world.does("anna"), Activity::WrapUp);
    world.go(&[(315_000, Action::Expire)]);
    assert_eq!(world.does("anna"), Activity::Ready);
}

/// Prevents: agents stuck in "reserved" when a contact rang at many and the round ended in the middle.
#[test]
fn nobody_stays_reserved_when_a_ring_at_many_ends_however_it_ends() {
    let rings = |name: &str| Wish { ring_many: true, ..wish(name, "c", "main", 20_000) };
    let ready =
        [(100, sign_in("anna")), (100, sign_in("ben")), (200, go_ready("anna")), (200, go_ready("ben"))];
    let given = [ready.to_vec(), vec![(1_000, reserve(&[rings("anna"), rings("ben")]))]].concat();
    let (anna, ben) = (8 * 1024, 8 * 1024 + 1);
    let endings: [(&str, &[Step]); 4] = [
        ("one accepts", &[(2_000, accept("ben", "c", ben))]),
        (
            "the caller hangs up",
            &[
                (2_000, release("anna", "c", anna, ReleaseOutcome::CallerGone)),
                (2_000, release("ben", "c", ben, ReleaseOutcome::CallerGone)),
            ],
        ),
        ("nobody answers", &[(20_000, Action::Expire)]),
        (
            "routing takes one back and dies",
            &[(2_000, release("anna", "c", anna, ReleaseOutcome::Rescinded)), (20_000, Action::Expire)],
        ),
    ];
    for (ending, steps) in endings {
        let mut world = World::after(&given);
        world.go(steps);
        let reserved = ["anna", "ben"].map(|name| world.does(name) == Activity::Reserved);
        assert_eq!(reserved, [false, false], "{ending}");
    }
}

/// Prevents: a dead call that is shown as answered, and a ghost call to an agent whose caller has gone.
#[test]
fn a_late_leg_of_a_call_that_is_over_is_refused_before_anybody_hears_anything() {
    let mut world = World::after(&offered());
    world.go(&[(1_500, release("anna", "c", 6144, ReleaseOutcome::CallerGone))]);
    assert_eq!(world.at(1_600, accept("anna", "c", 6144)), Err(Rejection::NoSuchReservation));
    assert_eq!(world.does("anna"), Activity::Ready);
}

/// Prevents: two agents who answered the same caller.
#[test]
fn two_agents_never_answer_one_contact() {
    let ready =
        [(100, sign_in("anna")), (100, sign_in("ben")), (200, go_ready("anna")), (200, go_ready("ben"))];
    let rings = |name: &str| Wish { ring_many: true, ..wish(name, "c", "main", 20_000) };
    let mut world = World::after(&ready);
    world.go(&[(1_000, reserve(&[rings("anna"), rings("ben")]))]);
    let answers = [("ben", 8 * 1024 + 1), ("anna", 8 * 1024)]
        .map(|(name, token)| world.at(2_000, accept(name, "c", token)));
    assert_eq!(answers, [Ok(CommandResult::Accepted), Err(Rejection::NoSuchReservation)]);
}

/// Prevents: one agent offered two calls, or credited with another's.
#[test]
fn one_agent_is_never_offered_two_calls_and_an_answer_is_credited_by_its_token_alone() {
    let mut world = World::after(&offered());
    assert_eq!(world.offer(1_100, "anna", "other"), Err("ALREADY_RESERVED"));
    assert_eq!(world.at(1_200, accept("anna", "other", 6144)), Err(Rejection::NoSuchReservation));
    world.go(&[(1_300, accept("anna", "c", 6144))]);
    assert_eq!(world.offer(1_400, "anna", "other"), Err("ALREADY_RESERVED"));
}

/// Prevents: a queue that cannot run on two nodes, since two would give the same agent away.
#[test]
fn of_two_nodes_that_take_themselves_for_the_router_only_the_owner_reserves() {
    let mut world = World::after(&ready());
    world.go(&[(
        500,
        Action::ReleaseLease { resource: "routing/0".to_owned(), holder: node("nod_r"), epoch: Epoch(2) },
    )]);
    world.go(&[(600, acquire("routing/0", "nod_s"))]);
    let stale = world.at(700, reserve(&[wish("anna", "c", "main", 20_000)]));
    assert_eq!(stale.unwrap_err().code(), "STALE_EPOCH");
    assert_eq!(world.does("anna"), Activity::Ready);
    let wishes = vec![wish("anna", "c", "main", 20_000)];
    let current = Action::ReserveAgents { cell: Cell(0), routing_epoch: Epoch(world.index - 1), wishes };
    assert!(
        matches!(world.at(800, current), Ok(CommandResult::Reserved { answers }) if answers[0].granted.is_ok())
    );
}

/// Prevents: every agent free after a restart, also those who talk; a pause without its reason.
#[test]
fn after_a_restart_who_talked_talks_and_a_pause_has_its_reason() {
    let away = [(100, sign_in("ben")), (200, go_not_ready("ben", 60_000))];
    let world = World::after(&[talking(), away.to_vec()].concat());
    let restarted = world.restarted();
    assert_eq!(restarted.state_hash(), world.machine.state_hash());
    let agents = &restarted.state().agents;
    assert_eq!(agents[&agent("anna")].activity(), Activity::Talking);
    let paused =
        Presence::NotReady { reason: "lunch".to_owned(), until: Some(Timestamp(62_000)), limit: None };
    assert_eq!(agents[&agent("ben")].presence, paused);
    assert_eq!(restarted.next_deadline(), world.machine.next_deadline(), "and its end still comes");
}

/// Prevents: after a restart the wrong agent was busy, with the call of another.
#[test]
fn after_a_restart_nobody_is_busy_with_the_contact_of_another() {
    let ben = [(100, sign_in("ben")), (200, go_ready("ben"))];
    let world = World::after(&[talking(), ben.to_vec()].concat());
    let mut other = World { machine: world.restarted(), ..world };
    assert_eq!(other.does("ben"), Activity::Ready);
    assert!(other.offer(2_500, "ben", "d").is_ok());
    assert_eq!(other.offer(2_600, "ben", "c"), Err("ALREADY_RESERVED"), "ben's slot, not anna's contact");
}

/// Prevents: an agent who transferred a call after two minutes being credited with its whole hour, and getting no wrap-up.
#[test]
fn who_passes_a_contact_on_has_its_own_time_of_it_and_its_own_wrap_up() {
    let mut world = World::after(&[
        (100, sign_in("anna")),
        (100, sign_in("ben")),
        (200, go_ready("anna")),
        (200, go_ready("ben")),
        (1_000, reserve(&[wish("anna", "c", "main", 20_000)])),
        (2_000, accept("anna", "c", 8 * 1024)),
        (122_000, release("anna", "c", 8 * 1024, ReleaseOutcome::Completed)),
        (122_500, reserve(&[wish("ben", "c", "main", 140_000)])),
        (123_000, accept("ben", "c", 11 * 1024)),
    ]);
    assert_eq!([world.does("anna"), world.does("ben")], [Activity::WrapUp, Activity::Talking]);
    assert!(world.offer(127_000, "anna", "d").is_ok(), "while the contact goes on");
    world.pass_until(3_723_000);
    world.go(&[(3_723_000, release("ben", "c", 11 * 1024, ReleaseOutcome::Completed))]);
    let mut talked = BTreeMap::new();
    for posted in world.machine.state().outbox.values() {
        let (at, sign) = (posted.occurred_at.0, 1);
        let (agent_id, sign) = match &posted.fact {
            AgentFact::ReservationAccepted { agent_id, .. } => (agent_id, -sign),
            AgentFact::ReservationReleased { agent_id, outcome: ReleaseOutcome::Completed, .. } => {
                (agent_id, sign)
            }
            _ => continue,
        };
        *talked.entry(agent_id.as_str()).or_insert(0) += sign * at;
    }
    assert_eq!(talked, BTreeMap::from([("agt_anna", 120_000), ("agt_ben", 3_600_000)]));
}

/// Prevents: wrap-up that ends early or is skipped because each of the agent's queues has its own wrap-up timer.
#[test]
fn wrap_up_lasts_as_its_queue_says_whatever_other_queues_do() {
    let mut world = World::after(&wrapping_up());
    // Another queue wants the agent, and its rules change: the deadline stands.
    assert_eq!(world.offer(12_000, "anna", "next"), Err("IN_WRAP_UP"));
    world.go(&[(13_000, change_modes(2, 1)), (14_999, Action::Expire)]);
    assert_eq!(world.does("anna"), Activity::WrapUp, "never shown as free");
    world.go(&[(15_000, Action::Expire)]);
    assert_eq!(world.does("anna"), Activity::Ready);
}

/// Prevents: an agent thrown out for ever after missed calls.
#[test]
fn who_missed_too_many_is_told_why_and_is_back_by_itself() {
    let mut world = World::after(&ready());
    for contact in ["a", "b"] {
        let now = world.now + 1_000;
        let token = match world.at(now, reserve(&[wish("anna", contact, "lenient", now + 5_000)])) {
            Ok(CommandResult::Reserved { answers }) => answers[0].granted.clone().unwrap(),
            other => panic!("{other:?}"),
        };
        world.go(&[(now + 4_000, release("anna", contact, token, ReleaseOutcome::Unanswered))]);
    }
    let until = Some(Timestamp(world.now + 60_000));
    let missed = Presence::NotReady { reason: "phone unattended".to_owned(), until, limit: None };
    assert_eq!(world.machine.state().agents[&agent("anna")].presence, missed);
    world.go(&[(world.now + 60_000, Action::Expire)]);
    assert_eq!(world.does("anna"), Activity::Ready);
}

/// Prevents: "next state" lost, or a status switched every three seconds for two hours.
#[test]
fn what_an_agent_asked_for_during_a_contact_is_kept_and_a_presence_that_flips_is_told() {
    let mut world = World::after(&talking());
    world.go(&[
        (3_000, go_not_ready("anna", 0)),
        (10_000, release("anna", "c", 6144, ReleaseOutcome::Completed)),
    ]);
    let mut other = World { machine: world.restarted(), ..world };
    other.go(&[(15_000, Action::Expire)]);
    assert_eq!(other.does("anna"), Activity::NotReady, "also when the voter that took it is gone");
    for step in 0..8 {
        let (now, even) = (20_000 + step * 3_000, step % 2 == 0);
        other.go(&[(now, if even { go_ready("anna") } else { go_not_ready("anna", 0) })]);
    }
    let unsteady = |posted: &&OutboxFact| posted.fact.name() == "AgentPresenceUnsteady";
    assert_eq!(other.machine.state().outbox.values().filter(unsteady).count(), 1, "once, and no more");
}

/// Prevents: available and not registered, or inactive and still rung.
#[test]
fn who_cannot_be_called_or_takes_no_contacts_is_not_rung_from_that_instant_on() {
    let mut world = World::after(&ready());
    world.go(&[(300, unregister("anna", "phone"))]);
    assert_eq!(world.offer(300, "anna", "a"), Err("UNREACHABLE"));
    world.go(&[(400, register("anna", "phone", "sip:phone@1", 5_000))]);
    world.go(&[(500, go_not_ready("anna", 0))]);
    assert_eq!(world.offer(500, "anna", "b"), Err("NOT_READY"));
    world.go(&[(600, go_ready("anna"))]);
    assert_eq!(world.offer(5_000, "anna", "c"), Err("UNREACHABLE"), "its registration ended at that instant");
}

/// Prevents: a chat that stays with an agent who is gone, for ever.
#[test]
fn a_chat_does_not_stay_with_an_agent_whose_desktop_is_gone_and_a_call_does() {
    let chat = Wish { channel: Channel::Chat, ..wish("ben", "chat", "main", 20_000) };
    let mut world = World::after(&[
        (100, sign_in_for("ben", 5_000)),
        (200, go_ready("ben")),
        (1_000, reserve(&[chat, wish("ben", "call", "main", 20_000)])),
        (2_000, accept("ben", "chat", 6144)),
        (2_000, accept("ben", "call", 6145)),
        (3_000, register("anna", "phone", "sip:phone@1", 9_000_000)),
        (3_000, sign_in("anna")),
        (3_000, go_ready("anna")),
    ]);
    let gives_back_at = 5_100 + LOST_SESSION_LEN_MAX.0;
    world.pass_until(gives_back_at - 1);
    assert_eq!(world.offer(gives_back_at - 1, "anna", "chat"), Err("CONTACT_RESERVED"), "it may come back");
    world.go(&[(gives_back_at, Action::Expire)]);
    let told = world.machine.state().outbox.values().last().unwrap().fact.clone();
    let outcome = ReleaseOutcome::SessionLost;
    assert!(
        matches!(told, AgentFact::ReservationReleased { outcome: said, .. } if said == outcome),
        "{told:?}"
    );
    assert!(world.offer(gives_back_at, "anna", "chat").is_ok(), "somebody else has it");
    // The phone may still be connected, so the call lasts as long as the caller stays.
    world.pass_until(2 * gives_back_at);
    assert_eq!(world.does("ben"), Activity::Talking);
    world.go(&[(world.now, release("ben", "call", 6145, ReleaseOutcome::Completed))]);
    world.pass_until(world.now + LOST_SESSION_LEN_MAX.0);
    assert_eq!(world.does("ben"), Activity::SignedOut);
}

/// Prevents: more concurrent contacts than the agent's capacity, and a freed slot that stays empty, so that the fourth chat is
/// skipped and the fifth taken.
#[test]
fn a_slot_that_is_free_is_filled_at_once_by_whoever_is_first_and_by_nobody_else() {
    let chats = |now: i64, contacts: &[&str]| {
        let chat = |it: &&str| Wish { channel: Channel::Chat, ..wish("ben", it, "quick", now + 10_000) };
        (now, reserve(&contacts.iter().map(chat).collect::<Vec<_>>()))
    };
    let mut world = World::after(&[(100, sign_in("ben")), (200, go_ready("ben"))]);
    let mut wished = |(now, action): Step| match world.at(now, action) {
        Ok(CommandResult::Reserved { answers }) => {
            answers.iter().map(|it| it.granted.is_ok()).collect::<Vec<_>>()
        }
        Ok(_) => vec![],
        Err(rejection) => panic!("{rejection}"),
    };
    assert_eq!(wished(chats(1_000, &["a", "b", "c", "d"])), [true, true, false, false]);
    wished((2_000, accept("ben", "a", 6144)));
    wished((2_000, accept("ben", "b", 6145)));
    wished((5_000, release("ben", "a", 6144, ReleaseOutcome::Completed)));
    assert_eq!(wished(chats(5_000, &["c", "d", "e"])), [true, false, false], "in the same instant");
}
