//! Leads that ring back or are called by hand, agents' own callbacks, and corrections.

use trunkline_model::facts::campaigns::CallStage;
use trunkline_model::vocabulary::{AgentId, ContactId};

use super::*;
use crate::{
    CallRequest, LeadState, Rejection, Rule, fold_desk_agents, fold_desk_contacts, fold_other_calls,
};

const START: &str = "2027-01-12T15:00Z";
const NUMBER: &str = "+12125550100";
const SECOND_NUMBER: &str = "+12125550101";
const BUSY: Call = Call::Fails(facts::AttemptOutcome::Busy);

fn anna() -> AgentId {
    id("agt_anna")
}

fn debts() -> Campaign {
    Campaign {
        closing_codes: Vec::new(),
        success_codes: vec!["sale".to_owned()],
        do_not_call_codes: vec!["objects".to_owned()],
        ..campaign(CampaignPurpose::Debt, DialMode::Progressive)
    }
}

/// Its lead has two numbers.
fn world(presets: &[&str], campaign: Campaign) -> (World, LeadId) {
    let mut world = World::new(START, presets, vec![campaign]);
    let lead_id = world
        .import(ListedLead { numbers: [NUMBER, SECOND_NUMBER].map(samples::phone).to_vec(), ..lead(NUMBER) });
    (world, lead_id)
}

/// A call that no campaign makes.
struct OtherContact {
    call: samples::Call,
    number: &'static str,
    inbound: bool,
    /// `None` if the person does not talk to an agent.
    code: Option<&'static str>,
}

fn ring_back(name: &str, queue: &str, code: &'static str) -> OtherContact {
    OtherContact {
        call: samples::Call { queue_id: id(queue), ..samples::call(name) },
        number: NUMBER,
        inbound: true,
        code: Some(code),
    }
}

impl OtherContact {
    fn beginning(&self) -> Vec<ContactFact> {
        let (call, mut arrived) = (&self.call, self.call.arrived());
        if let ContactFact::ContactArrived { caller, .. } = &mut arrived {
            *caller = Some(samples::phone(self.number));
        }
        let mut facts = vec![arrived, call.requested()];
        if !self.inbound {
            let (contact_id, leg_id) = (|| call.contact_id.clone(), || id("leg_one"));
            facts.extend([
                call.placed(),
                ContactFact::CallbackBegun { contact_id: contact_id(), leg_id: leg_id(), attempt: 1 },
            ]);
            facts.extend(self.code.map(|_| ContactFact::LegAnswered {
                contact_id: contact_id(),
                leg_id: leg_id(),
                party: Party::Caller,
                agent_id: None,
                dialog: None,
            }));
        }
        facts.extend(self.code.map(|_| call.connected()));
        facts
    }

    fn agent_facts(&self) -> Vec<AgentFact> {
        let (call, mut wrapped_up) = (&self.call, self.call.wrapped_up());
        if let AgentFact::WrapUpEnded { wrap_up_code, .. } = &mut wrapped_up {
            self.code.unwrap_or_default().clone_into(wrap_up_code);
        }
        vec![
            call.reserved(),
            call.accepted(),
            call.released(ReleaseOutcome::Completed),
            call.wrapping_up(0),
            wrapped_up,
        ]
    }
}

impl World {
    fn fold_contacts(&mut self, at: Timestamp, facts: Vec<ContactFact>) {
        let record = self.recorder.outcome(at.0, facts).facts;
        fold_other_calls(&mut self.dialler.rows, &record);
        record.iter().for_each(|it| fold_desk_contacts(&mut self.dialler.rows, it));
    }

    fn fold_agents(&mut self, at: Timestamp, contact: &OtherContact) {
        self.recorder
            .outcome(at.0, contact.agent_facts())
            .facts
            .iter()
            .for_each(|it| fold_desk_agents(&mut self.dialler.rows, it));
    }

    /// Plays the service's worker.
    fn open_numbers(&mut self) {
        self.decide(|it| {
            for call in it.index().unmatched_calls(10) {
                it.match_call(&call, PlainKeys.digest(call.number.as_ref().unwrap().reveal()));
            }
            for call in it.index().uncounted_calls(10) {
                it.count_other_call(call.clone(), Some(PlainKeys.digest(call.number.reveal())));
            }
        });
    }

    fn begin_other(&mut self, contact: &OtherContact) -> ContactId {
        self.fold_contacts(self.now, contact.beginning());
        self.open_numbers();
        contact.call.contact_id.clone()
    }

    fn end_other(&mut self, contact: &OtherContact) {
        self.fold_contacts(self.now, vec![contact.call.ended(ContactEndCause::Completed)]);
        self.fold_agents(self.now, contact);
        self.tick(0);
    }

    fn play_other(&mut self, contact: &OtherContact) {
        self.begin_other(contact);
        self.end_other(contact);
    }

    /// A new owner reads a call of the past, the agents log first.
    fn take_over_with(&mut self, contact: &OtherContact) {
        self.wait(3_600);
        self.take_over();
        self.fold_agents(at(START), contact);
        self.fold_contacts(
            at(START),
            [contact.beginning(), vec![contact.call.ended(ContactEndCause::Completed)]].concat(),
        );
    }

    fn bar_to_manual_call(&mut self) -> Option<Rule> {
        let next = CallRequest {
            company_id: aurora(),
            queue_id: id("que_sales"),
            contact_id: id("ctc_next"),
            number_digest: PlainKeys.digest(SECOND_NUMBER),
            agent_id: None,
            stage: CallStage::Dial,
            customer_requested: false,
            due_at: self.now,
        };
        self.decide(|it| it.check_call(next)).err().map(|it| it.rule)
    }

    fn state(&self, lead_id: &LeadId) -> LeadState {
        self.dialler.index().lead(lead_id).unwrap().state()
    }

    /// Has Anna talk to the next lead, and do something before her wrap-up.
    fn talk(&mut self, code: &str, act: impl FnOnce(&mut Decision<'_>, &ContactId)) -> Permit {
        let permit = self.tick(1).remove(0);
        self.start(&permit, Call::Talks(""));
        self.wait(1);
        self.decide(|it| act(it, &permit.attempt.attempt_id.contact_id()));
        self.end(&permit, ContactEndCause::Completed);
        self.wrap_up(&permit, code);
        self.tick(0);
        self.take_over();
        permit
    }
}

#[test]
fn a_ring_back_gives_its_lead_a_result_only_when_it_is_about_the_campaign() {
    let (retry, tomorrow) = ("2027-01-12T15:15Z", "2027-01-13T15:00Z");
    for (called, queue, code, expected) in [
        (true, "que_sales", Some("sale"), "result"),
        (true, "que_sales", Some("question"), "result"),
        (true, "que_sales", Some(""), tomorrow),
        (true, "que_sales", None, retry),
        (true, "que_support", Some("question"), retry),
        (true, "que_support", Some("sale"), "result"),
        (false, "que_sales", Some("question"), "yes"),
        (false, "que_sales", Some("sale"), "result"),
    ] {
        let (mut world, lead_id) = world(&[], debts());
        called.then(|| world.call(START, BUSY));
        let contact = OtherContact { code, ..ring_back("one", queue, "") };
        world.begin_other(&contact);
        world.check(&lead_id, &[(retry, "not now")]);
        world.end_other(&contact);
        world.take_over();
        world.check(&lead_id, &[(START, expected)]);
        assert_eq!(world.state(&lead_id).attempt_count, u32::from(called));
    }
}

#[test]
fn a_sale_during_an_outage_is_recorded_once_and_before_the_next_call() {
    let ((mut world, lead_id), sale) = (world(&[], debts()), ring_back("one", "que_sales", "sale"));
    for _ in 0..2 {
        world.take_over_with(&sale);
        assert_eq!(world.tick(1), []);
        world.open_numbers();
        assert_eq!((world.tick(1), world.state(&lead_id).codes), (vec![], vec!["sale".to_owned()]));
    }
}

#[test]
fn a_closed_lead_is_recognised_for_thirty_days_and_keeps_its_sale() {
    for (day_count, results) in [(29, &["sale"][..]), (30, &[])] {
        let (mut world, lead_id) = world(&[], Campaign { attempt_count_max: 1, ..debts() });
        world.call(START, BUSY);
        world.wait(day_count * 86_400);
        for (name, code) in [("one", "sale"), ("two", "sale"), ("three", "refusal")] {
            world.play_other(&ring_back(name, "que_sales", code));
        }
        assert_eq!(world.state(&lead_id).last_code, results.concat());
        assert_eq!(
            world.dialler.index().linked_results(&main_id(), at(START), world.now + Millis(1)),
            results
        );
    }
}

#[test]
fn of_two_people_with_one_number_the_last_one_called_is_shown_and_the_agent_can_choose_the_other() {
    let mut world = World::new(START, &[], vec![debts()]);
    let [first, second] =
        ["1", "2"].map(|key| world.import(ListedLead { key: key.to_owned(), ..lead(NUMBER) }));
    let (stranger, sale) = (world.import(lead(SECOND_NUMBER)), ring_back("one", "que_sales", "sale"));
    world.call(START, BUSY);
    let contact_id = world.begin_other(&sale);
    world.decide(|it| {
        let shown = it.desk_contact(&anna(), &contact_id).unwrap();
        assert_eq!([&it.other_leads(&shown)[0].lead_id, &shown.lead.unwrap().lead_id], [&second, &first]);
        assert_eq!(it.choose_lead(&id("agt_ben"), &contact_id, &second), Err(Rejection::UnknownAttempt));
        assert_eq!(it.choose_lead(&anna(), &contact_id, &stranger), Err(Rejection::UnknownLead));
        it.choose_lead(&anna(), &contact_id, &second).unwrap();
    });
    world.end_other(&sale);
    world.check(&first, &[("2027-01-12T16:00Z", "yes")]);
    world.check(&second, &[(START, "result")]);
}

#[test]
fn an_objection_counts_in_any_call_and_a_new_owner_does_not_undo_a_lift() {
    let unlisted = "+12125550199";
    for (number, code, suppressed_count) in [
        (NUMBER, "objects", 2),
        (unlisted, "objects", 1),
        (NUMBER, "key", 2),
        (unlisted, "key", 1),
        (NUMBER, "sale", 0),
    ] {
        for inbound in [true, false] {
            let ((mut world, _), digest) = (world(&[], debts()), PlainKeys.digest(number));
            let contact = OtherContact { number, inbound, ..ring_back("one", "que_support", code) };
            let contact_id = world.begin_other(&contact);
            (code == "key").then(|| world.decide(|it| it.never_again(&anna(), &contact_id)).unwrap());
            world.end_other(&contact);
            assert_eq!(world.dialler.index().entries(&aurora_list(), "", 10).len(), suppressed_count);
            world.decide(|it| it.lift_entry(&aurora_list(), &digest));
            world.take_over_with(&contact);
            world.open_numbers();
            world.tick(0);
            assert_eq!(world.dialler.index().suppression(&aurora(), &digest), None);
        }
    }
}

#[test]
fn calls_about_a_debt_use_up_its_limits_and_a_ring_back_is_no_attempt() {
    for (inbound, queue, code, call_count, refused) in [
        (false, "que_sales", None, 6, false),
        (false, "que_sales", None, 7, true),
        (false, "que_sales", Some(""), 1, true),
        (false, "que_support", Some(""), 7, false),
        (true, "que_sales", None, 7, false),
        (true, "que_sales", Some("refusal"), 1, true),
        (true, "que_sales", Some("question"), 1, true),
        (true, "que_support", Some("question"), 1, false),
    ] {
        let (mut world, _) = world(&["us-debt"], debts());
        for nth in 0..call_count {
            world.play_other(&OtherContact { inbound, code, ..ring_back(&format!("n{nth}"), queue, "") });
        }
        world.take_over();
        assert_eq!(world.bar_to_manual_call(), refused.then_some(Rule::Limit), "{inbound} {queue} {code:?}");
    }
}

#[test]
fn a_ring_back_counts_as_a_conversation_before_its_wrap_up_has_ended() {
    let (mut world, _) = world(&["us-debt"], debts());
    world.begin_other(&ring_back("one", "que_sales", "question"));
    assert_eq!(world.bar_to_manual_call(), Some(Rule::Limit));
}

#[test]
fn a_manual_call_to_a_machine_reaches_no_lead_and_the_ring_back_after_it_does() {
    let (mut world, lead_id) = world(&["us-debt"], debts());
    for (name, inbound, expected) in [("one", false, "yes"), ("two", true, "result")] {
        let contact = OtherContact { inbound, ..ring_back(name, "que_sales", "question") };
        let contact_id = world.begin_other(&contact);
        assert_eq!(world.decide(|it| it.mark_machine(&anna(), &contact_id)).is_err(), inbound);
        world.end_other(&contact);
        world.take_over();
        world.check(&lead_id, &[(START, expected)]);
        assert_eq!(world.state(&lead_id).reached, inbound);
    }
}

#[test]
fn a_success_in_a_manual_call_wins_over_the_mark_of_a_machine() {
    let (mut world, lead_id) = world(&[], debts());
    let contact = OtherContact { inbound: false, ..ring_back("one", "que_sales", "sale") };
    let contact_id = world.begin_other(&contact);
    world.decide(|it| it.mark_machine(&anna(), &contact_id)).unwrap();
    world.end_other(&contact);
    world.check(&lead_id, &[(START, "result")]);
}

#[test]
fn a_buyer_is_not_called_again_when_the_list_is_withdrawn_and_imported_anew() {
    for (code, callback, lead_count) in [("sale", false, 1), ("sale", true, 1), ("question", false, 2)] {
        let (mut world, lead_id) = world(&[], debts());
        let contact = OtherContact { inbound: false, ..ring_back("one", "que_sales", code) };
        let contact_id = world.begin_other(&contact);
        if callback {
            world
                .decide(|it| it.agree_callback(&anna(), &contact_id, at("2027-01-12T18:00Z"), false))
                .unwrap();
        }
        world.end_other(&contact);
        let list_id = world.dialler.index().lead(&lead_id).unwrap().list_id;
        world.decide(|it| it.withdraw_list(&aurora(), &list_id)).unwrap();
        world.tick(0);
        world.import(lead(NUMBER));
        assert_eq!(world.dialler.index().holders(&PlainKeys.digest(NUMBER)).len(), lead_count, "{code}");
    }
}

#[test]
fn a_standby_keeps_only_the_calls_of_three_days() {
    let (mut world, _) = world(&[], debts());
    let row_counts = [0, 1, 2, 3, 4, 5].map(|nth| {
        let contact = ring_back(&format!("n{nth}"), "que_sales", "sale");
        world.wait(2 * 86_400);
        world.fold_contacts(world.now, contact.beginning());
        world.fold_agents(world.now, &contact);
        world.dialler.rows.len()
    });
    assert_eq!(row_counts.map(|it| it - row_counts[0]), [0, 3, 3, 3, 3, 3]);
}

#[test]
fn an_own_callback_is_kept_for_its_agent_for_a_quarter_of_an_hour() {
    for agent_calls in [true, false] {
        let ((mut world, lead_id), due_at) = (world(&[], debts()), at("2027-01-12T18:00Z"));
        world.talk("later", |it, contact_id| it.agree_callback(&anna(), contact_id, due_at, true).unwrap());
        assert_eq!(
            world.decide(|it| it.take_callback(&anna(), &lead_id)).unwrap_err().code(),
            "CALL_NOT_ALLOWED"
        );
        world.now = due_at + Millis::from_secs(899);
        assert_eq!(world.tick(1), []);
        assert_eq!(
            world.decide(|it| [anna(), id("agt_ben")].map(|agent_id| it.own_callbacks(&agent_id).len())),
            [1, 0]
        );
        assert_eq!(
            world.decide(|it| it.take_callback(&id("agt_ben"), &lead_id)),
            Err(Rejection::UnknownCallback)
        );
        agent_calls.then(|| world.decide(|it| it.take_callback(&anna(), &lead_id)).unwrap());
        world.wait(1);
        let permit = world
            .tick(1)
            .pop()
            .unwrap_or_else(|| world.decide(|it| it.dial_preview(&anna(), &lead_id)).unwrap());
        assert_eq!(
            (permit.attempt.mode == DialMode::Preview, &permit.attempt.agent_id),
            (agent_calls, &agent_calls.then(anna))
        );
        world.play(&permit, BUSY);
        world.tick(0);
        assert_eq!(
            ["agt_anna", "cpg_main"].map(|of| world.dialler.index().callbacks(of, None, 10).len()),
            [0, 0]
        );
    }
}

#[test]
fn a_wrong_person_reaches_no_lead_and_is_neither_called_nor_recognised_again() {
    let (mut world, lead_id) = world(&[], debts());
    let wrong =
        |it: &mut Decision<'_>, contact_id: &ContactId| it.mark_wrong_person(&anna(), contact_id).unwrap();
    assert_eq!([(); 2].map(|()| world.talk("other", wrong).sealed_number), [NUMBER, SECOND_NUMBER]);
    world.play_other(&ring_back("one", "que_sales", "sale"));
    world.check(&lead_id, &[("2027-01-12T16:00Z", "wrong_number")]);
    let charged = world
        .log
        .iter()
        .any(|it| matches!(it.fact, CampaignFact::AttemptSettled { first_reached: true, .. }));
    assert!(!charged && !world.state(&lead_id).reached);
}

#[test]
fn an_added_number_is_called_next_in_its_own_hours_also_after_the_last_attempt() {
    let ((mut world, lead_id), honolulu, listed) =
        (world(&["us-debt"], Campaign { attempt_count_max: 1, ..debts() }), "+18085550100", "+12125550199");
    world.talk("", |it, contact_id| {
        it.suppress(&aurora(), listed, &PlainKeys);
        it.mark_wrong_person(&anna(), contact_id).unwrap();
        let added = [listed, "+499001234567", honolulu]
            .map(|number| it.add_number(&anna(), contact_id, &samples::phone(number), &PlainKeys));
        assert_eq!(
            added.map(|it| it.map_err(|it| it.code())),
            [Err("UNUSABLE_NUMBER"), Err("UNUSABLE_NUMBER"), Ok(())]
        );
    });
    // The conversation with the other person counts for the limit of a week.
    world.check(&lead_id, &[("2027-01-20T15:00Z", "2027-01-20T18:00Z")]);
    world.call("2027-01-20T18:00Z", BUSY);
    assert_eq!(world.state(&lead_id).attempts[1].1, PlainKeys.digest(honolulu));
    world.check(&lead_id, &[("2027-01-21T18:00Z", "out_of_attempts")]);
    assert_eq!(world.dialler.index().personal_leads(&PlainKeys.digest(honolulu)).len(), 1);
}

#[test]
fn a_lead_without_attempts_waits_again_for_a_number_that_it_gives_when_it_rings_back() {
    let (mut world, _) = world(&[], Campaign { attempt_count_max: 1, ..debts() });
    world.call(START, BUSY);
    let (contact, mobile) = (ring_back("one", "que_support", "question"), "+12125550177");
    let contact_id = world.begin_other(&contact);
    world.decide(|it| it.add_number(&anna(), &contact_id, &samples::phone(mobile), &PlainKeys)).unwrap();
    world.end_other(&contact);
    world.wait(900);
    assert_eq!(world.tick(1)[0].sealed_number, mobile);
}

#[test]
fn a_lead_whose_last_attempt_met_another_person_can_be_recycled_for_its_next_number() {
    let (mut world, _) = world(&[], Campaign { attempt_count_max: 1, ..debts() });
    world.talk("", |it, contact_id| it.mark_wrong_person(&anna(), contact_id).unwrap());
    assert_eq!(world.recycle(&["wrong_number"], 0).unwrap().recycled_count, 1);
    assert_eq!(world.tick(1)[0].sealed_number, SECOND_NUMBER);
}

#[test]
fn a_linked_conversation_fulfils_a_due_callback_unless_it_was_agreed_in_that_call() {
    let ((mut world, lead_id), due_at) = (world(&[], debts()), at("2027-01-12T15:02Z"));
    world.call(START, BUSY);
    let contact = ring_back("one", "que_sales", "later");
    let contact_id = world.begin_other(&contact);
    world.decide(|it| it.agree_callback(&anna(), &contact_id, due_at, false)).unwrap();
    world.wait(180);
    world.end_other(&contact);
    let callbacks = |world: &World, after| world.dialler.index().callbacks("cpg_main", after, 10).len();
    let (before, own) = ((due_at, "led_0".to_owned()), (due_at, lead_id.to_string()));
    assert_eq!([None, Some(&before), Some(&own)].map(|it| callbacks(&world, it)), [1, 1, 0]);
    world.play_other(&ring_back("two", "que_sales", ""));
    assert_eq!(callbacks(&world, None), 0);
}
