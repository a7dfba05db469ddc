use super::{Story, text};
use crate::{BACKLOG_MAX, Finished, HALF_WAIT_MAX, WorkFold};
use trunkline_model::facts::ReleaseOutcome::{CallerGone, Completed, Unanswered};
use trunkline_model::kernel::Rng;
use trunkline_model::samples::{self, Call, call, id};
use trunkline_model::vocabulary::{Cell, Channel, ContactEndCause, LogName, Timestamp};

#[test]
fn a_call_rings_talks_holds_and_wraps_up() {
    let (mut story, a) = (Story::new(), call("a"));
    story.contact(0, [a.arrived()]).agent(1_000, [a.reserved()]).agent(3_000, [a.accepted()]);
    story.contact(3_004, [a.connected()]).agent(5_000, [a.held(true)]).agent(7_000, [a.held(false)]);
    story.contact(9_000, [a.disconnected(), a.ended(ContactEndCause::Completed)]);
    story.agent(9_003, [a.released(Completed), a.wrapping_up(20_000)]).agent(12_000, [a.wrapped_up()]);
    story.sign_out(15_000).check(&[
        "ofr_a: ring 1000-3004, talk 3004-5000, hold 5000-7000, talk 7000-9000, idle 9000-9003, wrap_up 9003-12000",
        "session: idle 0-3000, talk 3000-12000, idle 12000-15000",
    ]);
}

#[test]
fn a_conversation_is_finished_before_its_wrap_up() {
    let (mut story, a) = (Story::new(), call("a"));
    story.answer(1_000, &a, Channel::Voice).contact(4_000, [a.disconnected()]);
    story.agent(4_000, [a.released(Completed), a.wrapping_up(20_000)]);
    for agents_first in [0, 100] {
        let (fold, finished) = story.fold(Rng(0), agents_first);
        let [Finished::Between(_), Finished::Conversation(work)] = &finished[..] else {
            panic!("{finished:?}")
        };
        assert_eq!(text(&work.slices), "talk 1000-4000");
        let open = fold.open_of_contact(&a.contact_id, Timestamp(6_000));
        assert_eq!(text(&open[0].slices), "talk 1000-4000, wrap_up 4000-6000");
        assert_eq!(fold.open(Timestamp(6_000), |_| true), (open, Vec::new()));
    }
}

#[test]
fn the_ringing_of_a_customer_is_dialling() {
    let (mut story, a, b) = (Story::new(), call("a"), call("b"));
    story.contact(0, [a.arrived(), a.placed()]).agent(1_000, [a.reserved(), a.accepted()]);
    story.contact(9_000, [a.connected()]).hang_up(12_000, &a);
    story.agent(20_000, [b.reserved(), b.accepted()]).agent(50_000, [b.released(CallerGone)]);
    story.check(&["ofr_a: dial 1000-9000, talk 9000-12000", "ofr_b: dial 20000-50000"]);
}

#[test]
fn an_offer_without_an_answer_only_rang() {
    let (mut story, a) = (Story::new(), call("a"));
    story
        .agent(1_000, [a.reserved()])
        .agent(6_000, [a.released(Unanswered)])
        .check(&["ofr_a: ring 1000-6000"]);
}

#[test]
fn a_consultation_is_the_same_activity_for_both_agents() {
    let (mut story, a) = (Story::new(), call("a"));
    let ben = Call { agent_id: id("agt_ben"), offer_id: id("ofr_ben"), ..a.clone() };
    story.answer(1_000, &a, Channel::Voice).agent(2_000, [a.consulting(), ben.reserved()]);
    story.agent(3_000, [ben.accepted(), ben.consulting()]).contact(3_000, [ben.consultation_began()]);
    story
        .contact(5_000, [ben.joined(), a.disconnected()])
        .agent(5_000, [a.released(Completed), ben.held(false)]);
    story.hang_up(9_000, &ben).check(&[
        "ofr_a: talk 1000-2000, consult 2000-5000",
        "ofr_ben: ring 2000-3000, consult 3000-5000, talk 5000-9000",
    ]);
}

#[test]
fn a_conversation_keeps_its_length_when_the_clocks_differ() {
    for ahead in [-2_000, 2_000] {
        let (mut story, a) = (Story::new(), call("a"));
        story.contact(0, [a.arrived()]).agent(5_000, [a.reserved(), a.accepted()]);
        story
            .contact(5_000 + ahead, [a.connected()])
            .contact(9_000 + ahead, [a.ended(ContactEndCause::Completed)]);
        story.agent(9_000, [a.released(Completed)]).check(&["ofr_a: talk 5000-9000"]);
    }
}

#[test]
fn one_half_counts_alone_when_the_other_log_has_lost_its_own() {
    let (mut story, a, b, later) = (Story::new(), call("a"), call("b"), call("later"));
    story.agent(1_000, [a.reserved(), a.accepted()]).agent(3_000, [a.released(Completed)]);
    story.contact(4_000, [b.arrived(), b.connected()]).contact(6_000, [b.ended(ContactEndCause::Completed)]);
    assert_eq!(story.fold(Rng(0), 50).0.contacts().len(), 2);
    let at = 6_000 + HALF_WAIT_MAX.0;
    story.answer(at, &later, Channel::Voice).hang_up(at, &later);
    story.check(&["ofr_a: talk 1000-3000", "ofr_b: talk 4000-6000", "ofr_later: "]);
}

#[test]
fn an_import_with_a_later_time_parts_no_halves() {
    let (mut story, a) = (Story::new(), call("a"));
    story.agent(10 * HALF_WAIT_MAX.0, [samples::signed_in(&id("agt_old"))]);
    story.agents.last_mut().unwrap().facts[0].meta.event_id = id("evt_import-table-a1");
    story.answer(1_000, &a, Channel::Voice).hang_up(3_000, &a).check(&["ofr_a: talk 1000-3000"]);
}

#[test]
fn an_agent_with_imported_history_works_on_from_sequence_one() {
    let (mut story, a) = (Story::new(), call("a"));
    let mut imported = Story::new().agents.remove(0);
    for it in &mut imported.facts {
        (it.meta.event_id, it.meta.sequence) = (id("evt_import-table-a1"), it.meta.sequence + 100);
    }
    imported.facts.remove(0);
    story.agents.insert(0, imported);
    story.answer(1_000, &a, Channel::Voice).hang_up(3_000, &a).sign_out(4_000);
    story.check(&["ofr_a: talk 1000-3000", "session: idle 0-1000, talk 1000-3000, idle 3000-4000"]);
}

#[test]
fn a_large_import_is_read_in_step() {
    let (mut story, call_count) = (Story::new(), BACKLOG_MAX + 100);
    for nth in 0..call_count as i64 {
        let it = call(&nth.to_string());
        story.answer(nth * 10, &it, Channel::Voice).hang_up(nth * 10 + 5, &it);
    }
    let agents = story.agents.iter_mut().flat_map(|it| &mut it.facts).map(|it| &mut it.meta);
    for meta in agents.chain(story.contacts.iter_mut().map(|it| &mut it.meta)) {
        meta.event_id = id(&meta.event_id.as_str().replace("evt_", "evt_import-"));
    }
    let (mut fold, mut agents) = (WorkFold::default(), story.agents.iter());
    for fact in &story.contacts {
        while fold.log_behind(Cell(0)) == LogName::Agents {
            fold.fold_agents(agents.next().unwrap());
        }
        fold.fold_contact(fact);
        assert!(fold.contacts().len() <= BACKLOG_MAX + 2);
    }
}

#[test]
fn an_end_without_a_begin_is_reported() {
    let (mut story, a) = (Story::new(), call("a"));
    story.contact(1_000, [a.disconnected(), a.ended(ContactEndCause::Completed)]).check(&["ofr_a: no begin"]);
}
