//! A correct history breaks no promise. For each promise, its own check finds a planted violation, and no other check
//! reports one.

use crate::check_all;
use crate::pen;

use pen::*;
use trunkline_invariants::checks::contacts_end_once::live;
use trunkline_invariants::{History, INVARIANTS, RecoveryBoundary, Scratch, verify};
use trunkline_model::facts::{
    AgentFact, BillingFact, CallFailure, ContactFact, DefinitionKind, DequeueReason, DirectoryFact,
    FlowOutReason, ReleaseOutcome, RoutingFact, UsageUnit,
};
use trunkline_model::samples::signed_out;
use trunkline_model::vocabulary::{
    Cell, ContactEndCause, Currency, Epoch, EventId, LogName, Millis, Position, Ring,
};

/// Two agents; contact 1 is missed by agent 1 and answered by agent 2, contact 2 waits behind it, contact 3 leaves,
/// contact 4 is live.
fn good() -> HistoryBuilder {
    let mut pen = HistoryBuilder::default();
    pen.define();
    pen.sign_in(0, 1);
    pen.arrive(10_000, 1);
    pen.arrive(12_000, 2);
    pen.offer(12_500, 1, 1, 1);
    pen.arrive(20_000, 3);
    pen.unanswered(32_500, 1, 1, 1);
    // Agent 1 has missed contact 1 and gets the next one.
    pen.offer(33_000, 2, 2, 1);
    pen.sign_in(34_000, 2);
    pen.offer(34_500, 1, 3, 2);
    pen.answer(38_000, 2, 2, 1);
    pen.answer(39_000, 1, 3, 2);
    pen.contacts(40_000, vec![abandoned(3), ended(3, ContactEndCause::Abandoned)]);
    pen.routing(40_000, vec![call(3, 0, 0).dequeued(DequeueReason::Abandoned)]);
    pen.hang_up(69_000, 2, 2, 1);
    pen.hang_up(80_100, 1, 3, 2);
    pen.arrive(100_000, 4);
    pen
}

fn billed() -> HistoryBuilder {
    let mut pen = good();
    pen.bill();
    pen
}

#[test]
fn a_good_history_breaks_no_promise() {
    let pen = billed();
    assert_eq!(check_all(&pen.history), []);
    assert_eq!(live(&pen.history), [contact(4)]);
    assert_eq!(pen.history.billing.len(), 4);
    assert_eq!(check_all(&History::default()), []);
}

/// Plants one violation in a good history; exactly the named invariants find something.
#[track_caller]
fn check(names: &[&str], plant: impl FnOnce(&mut HistoryBuilder)) {
    let mut pen = billed();
    plant(&mut pen);
    let found = check_all(&pen.history);
    let mut by: Vec<&str> = found.iter().map(|it| it.invariant).collect();
    by.dedup();
    assert_eq!(by, names, "{}", found.iter().map(|it| format!("\n{it}")).collect::<String>());
}

#[test]
fn an_agent_held_twice_is_found() {
    check(&["one_reservation_per_agent"], |pen| {
        pen.agents(110_000, vec![reserved(4, 8, 1, 130_000)]);
        pen.agents(110_001, vec![reserved(5, 9, 1, 130_000)]);
    });
}

#[test]
fn a_second_live_contact_of_a_thread_is_found() {
    let assigned = |number| ContactFact::ContactThreadAssigned {
        contact_id: contact(number),
        thread_id: trunkline_model::vocabulary::ThreadId::parse("thr_1").unwrap(),
        inbox_id: trunkline_model::vocabulary::InboxId::parse("inb_1").unwrap(),
        message_number: 1,
    };
    check(&["one_contact_per_thread"], |pen| {
        pen.contacts(100_001, vec![assigned(4)]);
        pen.arrive(110_000, 5);
        pen.contacts(110_001, vec![assigned(5)]);
    });
}

#[test]
fn a_contact_offered_twice_is_found() {
    check(&["one_offer_per_contact"], |pen| {
        pen.routing(110_000, vec![offer_made(4, 8, 1)]);
        pen.routing(110_001, vec![offer_made(4, 9, 2)]);
    });
}

/// Contact 4 may ring at two; its round is offer 8, beside which others may ring.
fn rings_at_two(pen: &mut HistoryBuilder) {
    let rung = |o, a, round| offer_made_to_many(4, o, a, round);
    let replanned = replanned(4, Ring { at_once: 2, most: 2, ..Ring::default() });
    pen.routing(110_000, vec![replanned, rung(8, 1, 1)]);
}

#[test]
fn an_offer_that_is_not_of_the_round_that_lives_is_found() {
    let rung = |o, a, round| offer_made_to_many(4, o, a, round);
    check(&[], |pen| {
        rings_at_two(pen);
        pen.routing(110_001, vec![rung(9, 2, 1)]);
    });
    for (planted, what) in [
        (vec![offer_made(4, 9, 2)], "one that rings alone"),
        (vec![rung(9, 2, 2)], "another round"),
        (vec![rung(9, 1, 1)], "an agent twice"),
        (vec![rung(9, 2, 1), rung(10, 3, 1)], "more than may ring"),
    ] {
        println!("{what}");
        check(&["one_offer_per_contact"], |pen| {
            rings_at_two(pen);
            pen.routing(110_001, planted);
        });
    }
}

#[test]
fn a_second_phone_that_rings_while_somebody_waits_for_a_first_is_found() {
    for (came_at, names) in [(111_000, &["served_in_order"][..]), (119_000, &[])] {
        check(names, |pen| {
            rings_at_two(pen);
            // It is behind contact 4, and no phone rings for it.
            pen.arrive(came_at, 5);
            pen.routing(120_000, vec![offer_made_to_many(4, 9, 2, 1)]);
        });
    }
}

#[test]
fn a_contact_accepted_twice_is_found() {
    check(&["one_offer_per_contact"], |pen| {
        pen.agents(110_000, vec![reserved(4, 8, 1, 130_000)]);
        pen.agents(110_000, vec![reserved(4, 9, 2, 130_000)]);
        pen.agents(110_001, vec![accepted(4, 8, 1)]);
        pen.agents(110_002, vec![accepted(4, 9, 2)]);
    });
}

#[test]
fn a_reservation_that_outlives_its_expiry_is_found() {
    check(&["reservations_expire"], |pen| {
        pen.agents(110_000, vec![reserved(4, 8, 1, 130_000)]);
        pen.agents(130_001, vec![AgentFact::AgentBecameReady { agent_id: agent(2) }]);
    });
    for (names, at) in [(&[][..], 140_000), (&["reservations_expire"], 140_001)] {
        check(names, |pen| {
            let (agent_id, offer_id) = (agent(1), call(4, 8, 1).offer_id);
            let expires_at = trunkline_model::vocabulary::Timestamp(140_000);
            pen.agents(110_000, vec![reserved(4, 8, 1, 130_000)]);
            pen.agents(120_000, vec![AgentFact::ReservationExtended { agent_id, offer_id, expires_at }]);
            pen.agents(at, vec![AgentFact::AgentBecameReady { agent_id: agent(2) }]);
        });
    }
    // An import into a stopped cluster ends no offer.
    check(&[], |pen| {
        pen.agents(110_000, vec![reserved(4, 8, 1, 130_000)]);
        pen.agents(130_001, vec![AgentFact::AgentBecameReady { agent_id: agent(2) }]);
        let (_, imported) = pen.history.agents.last_mut().unwrap();
        imported.outcome.facts[0].meta.event_id = trunkline_model::samples::id("evt_import-table-a1");
    });
    // An accepted one has no deadline any more, until its node is lost.
    check(&["reservations_expire"], |pen| {
        pen.agents(110_000, vec![reserved(4, 8, 1, 130_000)]);
        pen.agents(115_000, vec![accepted(4, 8, 1)]);
        pen.agents(140_000, vec![call(4, 8, 1).unconfirmed(150_000)]);
        pen.agents(150_001, vec![AgentFact::AgentBecameReady { agent_id: agent(2) }]);
    });
}

#[test]
fn a_contact_that_goes_on_after_its_end_or_begins_without_arrival_is_found() {
    check(&["contacts_end_once"], |pen| pen.contacts(110_000, vec![ended(3, ContactEndCause::Completed)]));
    check(&["contacts_end_once"], |pen| pen.contacts(110_000, vec![ended(9, ContactEndCause::LeftInFlow)]));
}

#[test]
fn a_visit_that_ends_twice_or_never_is_found() {
    check(&["visits_end_once", "reports_recount"], |pen| {
        pen.contacts(110_000, vec![abandoned(4)]);
        pen.contacts(110_001, vec![abandoned(4)]);
    });
    check(&["visits_end_once"], |pen| pen.contacts(110_000, vec![ended(4, ContactEndCause::Completed)]));
    check(&["visits_end_once"], |pen| {
        pen.contacts(110_000, vec![abandoned(4), queue_requested(4, 3, 100_000)]);
    });
}

#[test]
fn a_place_that_is_lost_is_found() {
    for (since, names) in [(100_000, &[][..]), (110_000, &["places_are_kept"])] {
        check(names, |pen| {
            pen.contacts(110_000, vec![flowed_out(4, 1, FlowOutReason::Overflowed)]);
            pen.contacts(110_000, vec![queue_requested(4, 2, since)]);
        });
    }
    // A callback that was promised its place and did not get it.
    check(&["places_are_kept"], |pen| {
        let left = flowed_out(4, 1, FlowOutReason::CallbackPromised);
        pen.contacts(110_000, vec![left, callback_promised(4)]);
        pen.contacts(110_001, vec![queue_requested(4, 2, 100_000)]);
        pen.routing(110_002, vec![turned_away(4, 2)]);
    });
}

/// Contact 4 is promised at most two callback attempts within a minute; the facts in `then` follow.
#[track_caller]
fn check_promise(names: &[&str], then: &[(i64, ContactFact)]) {
    check(names, |pen| {
        let left = flowed_out(4, 1, FlowOutReason::CallbackPromised);
        pen.contacts(110_000, vec![left, callback_promised(4)]);
        then.iter().for_each(|(at, fact)| pen.contacts(*at, vec![fact.clone()]));
    });
}

#[test]
fn a_promise_that_is_forgotten_or_overdone_is_found() {
    let busy =
        |at, attempt| [(at, callback_begun(4, attempt)), (at + 5_000, callback_failed(4, CallFailure::Busy))];
    let ends = |at, cause| [(at, ended(4, cause))];
    let (not_reached, broken) = (ContactEndCause::NotReached, &["promises_are_kept"][..]);
    check_promise(&[], &[&busy(120_000, 1)[..], &busy(130_000, 2), &ends(135_000, not_reached)].concat());
    // The customer was not reached in time.
    check_promise(&[], &ends(170_000, not_reached));
    for (then, what) in [
        (ends(120_000, not_reached).to_vec(), "given up at once"),
        (ends(120_000, ContactEndCause::MediaLost).to_vec(), "forgotten with its node"),
        ([busy(120_000, 1), busy(130_000, 2), busy(140_000, 3)].concat(), "called too often"),
        ([busy(120_000, 1), busy(130_000, 1)].concat(), "called on one leg twice"),
    ] {
        println!("{what}");
        check_promise(broken, &then);
    }
    // After a conversation with an agent, the customer is not called again.
    let talks = [(120_000, callback_begun(4, 1)), (121_000, outside_connected(4))];
    check_promise(&[], &talks);
    check_promise(broken, &[&talks[..], &busy(130_000, 2)].concat());
    check(broken, |pen| pen.contacts(110_000, vec![callback_begun(4, 1)]));
    // An agent calls a customer once.
    let (company_id, agent_id) = ("cmp_aurora".parse().unwrap(), "agt_1".parse().unwrap());
    let placed = ContactFact::CallPlaced { contact_id: contact(4), company_id, queue_id: queue(), agent_id };
    check(&[], |pen| pen.contacts(110_000, vec![placed.clone(), callback_begun(4, 1)]));
    check(broken, |pen| pen.contacts(110_000, vec![placed, callback_begun(4, 1), callback_begun(4, 2)]));
}

#[test]
fn somebody_served_before_who_waited_longer_is_found() {
    check(&["served_in_order"], |pen| {
        pen.arrive(110_000, 5);
        pen.agents(120_000, vec![reserved(5, 8, 1, 140_000)]);
        pen.routing(120_000, vec![offer_made(5, 8, 1)]);
    });
    // The same, but the agent has just missed the one who waits longer, or the two were offered in one turn.
    check(&[], |pen| {
        pen.offer(105_000, 4, 7, 1);
        pen.unanswered(107_000, 4, 7, 1);
        pen.arrive(110_000, 5);
        pen.offer(120_000, 5, 8, 1);
    });
    check(&[], |pen| {
        pen.arrive(110_000, 5);
        pen.agents(120_000, vec![reserved(5, 8, 1, 140_000), reserved(4, 9, 2, 140_000)]);
        pen.routing(120_000, vec![offer_made(5, 8, 1), offer_made(4, 9, 2)]);
    });
    // Or it is to go to another queue, and its node has not heard of it.
    check(&[], |pen| {
        pen.routing(105_000, vec![sent_on(4)]);
        pen.arrive(110_000, 5);
        pen.agents(120_000, vec![reserved(5, 8, 1, 140_000)]);
        pen.routing(120_000, vec![offer_made(5, 8, 1)]);
    });
    // Or its reservation is granted and its offer comes a moment later.
    check(&[], |pen| {
        pen.arrive(110_000, 5);
        pen.agents(120_000, vec![reserved(4, 9, 2, 140_000), reserved(5, 8, 1, 140_000)]);
        pen.routing(120_000, vec![offer_made(5, 8, 1)]);
        pen.routing(120_001, vec![offer_made(4, 9, 2)]);
    });
    // Or its reservation was requested first, and the refusal comes later.
    let broken = &["served_in_order"][..];
    for (offer, refused_at, names) in [(7, 120_200, &[][..]), (10, 120_200, broken), (7, 125_001, broken)] {
        check(names, |pen| {
            let (offer_id, reason) = (call(4, offer, 2).offer_id, "ALREADY_RESERVED".to_owned());
            let refused = RoutingFact::ReservationRefused {
                contact_id: contact(4),
                offer_id,
                agent_id: agent(2),
                reason,
            };
            pen.arrive(110_000, 5);
            pen.offer(120_000, 5, 8, 1);
            pen.routing(refused_at, vec![refused]);
        });
    }
    // Or its node has just lost its lease by agent-state's clock, which may be up to a second ahead of the owner's.
    for (lapsed_at, names) in [(121_000, &[][..]), (121_001, &["served_in_order"])] {
        check(names, |pen| {
            let lapsed = AgentFact::LeaseLapsed {
                resource: format!("media/{}", node()),
                holder: node(),
                epoch: Epoch(3),
            };
            pen.arrive(110_000, 5);
            pen.agents(120_000, vec![reserved(5, 8, 1, 140_000)]);
            pen.agents(lapsed_at, vec![lapsed]);
            pen.routing(120_000, vec![offer_made(5, 8, 1)]);
        });
    }
    // Long after the miss it is that agent's turn again.
    check(&["served_in_order"], |pen| {
        pen.offer(105_000, 4, 7, 1);
        pen.unanswered(107_000, 4, 7, 1);
        pen.arrive(110_000, 5);
        pen.offer(160_000, 5, 8, 1);
    });
}

#[test]
fn a_forgotten_fact_and_a_repeated_one_are_found() {
    check(&["streams_have_no_gaps"], |pen| {
        let (contact_id, prompt) = (contact(4), "music".to_owned());
        let said = ContactFact::PromptStarted { contact_id, prompt };
        pen.lose(109_000, said.clone());
        pen.contacts(110_000, vec![said]);
    });
    check(&["streams_have_no_gaps"], |pen| {
        let again = pen.history.routing.last().unwrap().1.outcome.facts.clone();
        pen.routing(110_000, vec![]);
        pen.history.routing.last_mut().unwrap().1.outcome.facts = again;
    });
}

#[test]
fn an_agents_stream_goes_on_in_another_cell_and_back() {
    let mut pen = HistoryBuilder::default();
    for (at, cell) in [(1_000, 0), (2_000, 1), (3_000, 0)] {
        let first = pen.history.agents.len();
        pen.sign_in(at, 1);
        pen.agents(at + 500, vec![signed_out(&agent(1))]);
        pen.history.agents[first..].iter_mut().for_each(|it| it.0 = Cell(cell));
    }
    let cells = |history: &History| history.agents.iter().map(|it| it.0).collect::<Vec<_>>();
    let written = cells(&pen.history);
    pen.history.agents.sort_by_key(|it| it.0);
    let mut history = pen.history.clone().with_agents_in_order();
    assert_eq!(cells(&history), written);
    let gaps = |history: &History| check_all(history).iter().any(|it| it.invariant == "streams_have_no_gaps");
    assert!(!gaps(&history));
    history.agents.retain(|it| it.0 == Cell(0));
    assert!(gaps(&history));
}

#[test]
fn a_record_of_a_superseded_owner_is_found() {
    check(&["stale_epochs_are_void"], |pen| {
        pen.history.contacts.last_mut().unwrap().1.outcome.epoch = Epoch(4);
    });
    check(&["stale_epochs_are_void"], |pen| {
        pen.history.agents.last_mut().unwrap().1.position = Position(1);
        pen.history.billing.iter_mut().for_each(|(_, it)| it.outcome.consumed.clear());
    });
}

#[test]
fn time_that_is_booked_for_no_session_is_found() {
    check(&["work_seconds_add_up"], |pen| {
        // The clock goes back: the timesheet books nothing for that, and the session measured by its end points is shorter.
        pen.agents(50_000, vec![signed_out(&agent(1))]);
    });
}

/// Changes the first item of a unit.
fn tamper(
    pen: &mut HistoryBuilder,
    wanted: UsageUnit,
    change: impl FnOnce(&mut Millis, &mut Millis, &mut Vec<EventId>),
) {
    let facts = pen.history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts);
    for it in facts {
        if let BillingFact::UsageRated { unit, measured_ms, billed_ms, causes, .. } = &mut it.fact
            && *unit == wanted
        {
            return change(measured_ms, billed_ms, causes);
        }
    }
    panic!("no item of {wanted:?}");
}

#[test]
fn an_item_that_bills_other_time_than_was_measured_is_found() {
    for unit in [UsageUnit::TalkTime, UsageUnit::WorkTime] {
        // One millisecond more measured, within the same increment.
        check(&["billed_as_measured", "statements_reconcile"], |pen| {
            tamper(pen, unit, |measured, _, _| measured.0 -= 1)
        });
        check(&["billed_as_measured"], |pen| tamper(pen, unit, |_, billed, _| billed.0 += 6_000));
        check(&["billed_as_measured"], |pen| {
            tamper(pen, unit, |_, _, causes| causes[0] = EventId::from_name("nowhere").unwrap());
        });
    }
}

#[test]
fn work_left_out_or_billed_twice_is_found() {
    check(&["billed_as_measured", "statements_reconcile"], |pen| {
        pen.history.billing.pop();
    });
    check(&["billed_as_measured"], |pen| {
        let again = pen.history.billing[0].1.outcome.facts[0].fact.clone();
        let record = pen.record(120_000, vec![again]);
        pen.history.billing.push(record);
    });
}

/// Contact 4 is answered, and the voters drop its facts, as those of another history did. Later facts are published again.
fn answer_unpublished(pen: &mut HistoryBuilder) {
    let call = call(4, 8, 1);
    pen.routing(110_000, vec![offer_made(4, 8, 1)]);
    pen.contacts(111_000, vec![call.connected()]);
    pen.routing(111_000, vec![call.taken(), call.dequeued(DequeueReason::Answered)]);
    pen.contacts(119_000, vec![call.disconnected(), call.ended(ContactEndCause::Completed)]);
}

#[test]
fn an_answered_call_that_billing_never_measured_is_found_unless_a_recovery_explains_it() {
    let unmeasured = |history: &History| -> Vec<_> {
        check_all(history).into_iter().filter(|it| it.invariant == "billed_as_measured").collect()
    };
    let cut = |history: &History| {
        let counts = [(LogName::Contacts, history.contacts.len()), (LogName::Agents, history.agents.len())];
        let kept_counts = counts.map(|(log, count)| ((log, CELL), count as u64 + 1)).into();
        RecoveryBoundary { kept_counts, ..RecoveryBoundary::default() }
    };
    let mut pen = billed();
    answer_unpublished(&mut pen);
    assert_eq!(unmeasured(&pen.history), [], "the facts may still be under way");
    let at_once = cut(&pen.history);
    pen.sign_in(130_000, 3);
    let found = unmeasured(&pen.history);
    assert_eq!(found.iter().map(|it| it.subject.as_str()).collect::<Vec<_>>(), ["ctc_c4"]);
    let covers = |cut| {
        verify(pen.history.logs(), &[], &[cut], &Scratch::default()).unwrap().explained[0].covers(&found[0])
    };
    assert!(covers(at_once));
    // Neither an earlier recovery excuses it, nor one after the agents log went on.
    for other in [RecoveryBoundary::default(), cut(&pen.history)] {
        assert!(!covers(other));
    }
}

#[test]
fn overlapping_items_of_one_agent_are_found() {
    check(&["billed_as_measured"], |pen| {
        for (_, record) in &mut pen.history.billing {
            for it in &mut record.outcome.facts {
                if let BillingFact::UsageRated { agent_id, .. } = &mut it.fact {
                    *agent_id = Some(agent(1));
                }
            }
        }
    });
}

#[test]
fn a_month_whose_items_do_not_make_an_invoice_is_found() {
    check(&["billed_as_measured", "lines_sum_their_items"], |pen| {
        let facts = pen.history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts);
        if let Some(BillingFact::UsageRated { price, .. }) = facts.map(|it| &mut it.fact).next() {
            price.currency = Currency::parse("USD").unwrap();
        }
    });
}

#[test]
fn an_agent_whose_time_is_in_no_report_is_found() {
    check(&["agent_time_agrees"], |pen| {
        // The agents log has a conversation of which the contacts log knows nothing.
        pen.agents(110_000, vec![reserved(2, 8, 1, 130_000)]);
        pen.agents(111_000, vec![accepted(2, 8, 1)]);
        pen.agents(119_000, vec![call(2, 8, 1).released(ReleaseOutcome::Completed)]);
    });
}

#[test]
fn an_abandoned_call_on_an_invoice_is_found() {
    check(&["served_are_invoiced", "statements_reconcile"], |pen| {
        // Under the contract for talk time alone.
        let retired =
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Contract, key: "ctr_work".to_owned() };
        *pen = good();
        pen.directory(0, vec![retired]);
        pen.bill();
        for it in pen.history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts).take(1) {
            if let BillingFact::UsageRated { contact_id, .. } = &mut it.fact {
                *contact_id = Some(contact(3));
            }
        }
    });
}

#[test]
fn every_invariant_is_named_after_its_file_and_has_a_planted_violation() {
    let dir = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src/checks");
    let mut files: Vec<String> = [dir.join("campaigns"), dir.join("oversight"), dir]
        .iter()
        .flat_map(|dir| std::fs::read_dir(dir).unwrap())
        .map(|it| it.unwrap().path().file_stem().unwrap().to_string_lossy().into_owned())
        .filter(|it| !["mod", "campaigns", "oversight"].contains(&it.as_str()))
        .collect();
    files.sort();
    let mut names: Vec<&str> = INVARIANTS.iter().map(|it| it.name).collect();
    names.sort_unstable();
    assert_eq!(files, names);
    let tests = concat!(
        include_str!("planted.rs"),
        include_str!("planted_campaigns.rs"),
        include_str!("planted_oversight.rs")
    );
    for name in names {
        assert!(
            [format!("\"{name}\""), format!("{name}::INVARIANT")].iter().any(|it| tests.contains(it)),
            "{name} is planted nowhere"
        );
    }
}
