//! The rules are those of the moment at which a call or a notice leaves.

use trunkline_model::facts::campaigns::CallStage::{self, Dial, Due, Request};
use trunkline_model::facts::campaigns::CampaignPurpose::{Debt, Sales};
use trunkline_model::facts::{DeliveryStatus, REVOKED_REASON};

use super::*;
use crate::{CallRequest, Constraint, GateRefusal, OtherCall};

/// Tuesday, 11:00 in Berlin. `de-sales` ends at 19:00Z, and begins again at 07:00Z.
const START: &str = "2027-01-12T10:00Z";
const NIGHT: &str = "2027-01-12T21:00Z";
const NUMBER: &str = "+493023125100";

type Change = fn(&mut World);

/// `yes`, or the rule and when to ask again.
fn said(answer: Result<(), GateRefusal>) -> String {
    match answer {
        Ok(()) => "yes".to_owned(),
        Err(GateRefusal { rule, retry_at: None, .. }) => rule.as_str().to_owned(),
        Err(GateRefusal { rule, retry_at: Some(at), .. }) => {
            format!("{} until {}Z", rule.as_str(), &at.to_string()[..16])
        }
    }
}

fn suppress(world: &mut World) {
    world.decide(|it| it.suppress(&aurora(), NUMBER, &PlainKeys));
}

fn withdraw_consent(world: &mut World) {
    world
        .decide(|it| it.record_consent(&aurora(), &PlainKeys.digest(NUMBER), false, it.now, String::new()))
        .unwrap();
}

fn pause(world: &mut World) {
    world.decide(|it| it.switch(&aurora(), &main_id(), false)).unwrap();
}

fn waiting_notice(preset: &str, purpose: CampaignPurpose, lead: ListedLead) -> (World, LeadId, Permit) {
    let notices = Campaign { inbox_id: Some(id("inb_sms")), ..campaign(purpose, DialMode::Agentless) };
    let mut world = World::new(START, &[preset], vec![notices]);
    let lead_id = world.import(lead);
    let permit = world.queue_notices().remove(0);
    (world, lead_id, permit)
}

fn sales() -> World {
    let mut world = World::new(START, &["de-sales"], vec![campaign(Sales, DialMode::Progressive)]);
    world.import(lead(NUMBER));
    world
}

/// Its lead has two numbers.
fn with_do_not_call_code() -> World {
    let barring =
        Campaign { do_not_call_codes: vec!["objects".to_owned()], ..campaign(Sales, DialMode::Progressive) };
    let mut world = World::new(START, &[], vec![barring]);
    world.import(ListedLead {
        numbers: [NUMBER, "+493023125101"].map(samples::phone).to_vec(),
        ..lead(NUMBER)
    });
    world
}

pub(super) fn call(stage: CallStage) -> CallRequest {
    CallRequest {
        company_id: aurora(),
        queue_id: id("que_sales"),
        contact_id: id("ctc_manual"),
        number_digest: PlainKeys.digest(NUMBER),
        agent_id: Some(id("agt_anna")),
        stage,
        customer_requested: false,
        due_at: Timestamp(0),
    }
}

impl World {
    fn ask_permit(&mut self, permit: &Permit) -> String {
        said(self.decide(|it| it.check_permit(&aurora(), &permit.attempt.attempt_id)))
    }

    pub(super) fn ask_call(&mut self, call: CallRequest) -> String {
        said(self.decide(|it| it.check_call(call)))
    }
}

#[test]
fn a_waiting_notice_is_revoked_by_what_would_refuse_its_permit_and_uses_no_attempt() {
    let rows: [(Change, &str, &str); 5] = [
        (suppress, "do_not_call", "suppressed"),
        (withdraw_consent, "consent", "no_consent"),
        (|it| it.decide(|it| it.withdraw_list(&aurora(), &id("lst_1"))).unwrap(), "lead", "withdrawn"),
        (pause, "campaign", "not now"),
        (|it| it.now = at(NIGHT), "hours", "2027-01-13T07:00Z"),
    ];
    for (change, rule, next) in rows {
        let (mut world, lead_id, permit) = waiting_notice("de-sales", Sales, lead(NUMBER));
        world.wait(1);
        change(&mut world);
        assert_eq!(world.ask_permit(&permit), rule);
        assert!(
            matches!(&world.log.last().unwrap().fact, CampaignFact::PermitRevoked { rule: it, .. } if it == rule)
        );
        world.report(&permit, DeliveryStatus::Failed, REVOKED_REASON);
        assert_eq!((world.tick(0).len(), world.settled()), (0, vec![(AttemptOutcome::NotPlaced, false)]));
        world.check(&lead_id, &[(&world.now.to_string(), next)]);
        assert_eq!(world.ask_permit(&permit), "lead", "an unused permit is void");
    }
}

#[test]
fn another_number_of_the_lead_does_not_make_up_for_the_one_that_the_notice_goes_to() {
    let numbers = [NUMBER, "+493023125101"].map(samples::phone).to_vec();
    let (mut world, _, permit) = waiting_notice("de-sales", Sales, ListedLead { numbers, ..lead(NUMBER) });
    withdraw_consent(&mut world);
    assert_eq!(world.ask_permit(&permit), "consent");
}

#[test]
fn a_late_notice_is_reported_and_limited_by_the_time_at_which_it_left() {
    let (mut world, _, permit) = waiting_notice("de-sales", Sales, lead(NUMBER));
    let fact_count = world.log.len();
    assert_eq!((world.ask_permit(&permit).as_str(), world.log.len()), ("yes", fact_count));
    world.now = at("2027-01-13T08:30Z");
    assert_eq!(world.ask_permit(&permit), "yes");
    world.tick(0);
    assert_eq!(world.status().constraint, Constraint::Failures, "a renewal does not hide the wait");
    world.report(&permit, DeliveryStatus::Sent, "");
    world.tick(0);
    world.take_over();
    let index = world.dialler.index();
    let attempts = |from, to| index.attempts(&main_id(), at(from), at(to), None, 10);
    assert_eq!(attempts(START, NIGHT), []);
    assert_eq!(
        attempts(NIGHT, "2027-01-14T00:00Z")[0].evidence.local_times,
        ["2027-01-13T09:30:00+01:00[Europe/Berlin]"]
    );
    assert_eq!(index.history(&PlainKeys.digest(NUMBER))[0].called_at, world.now);
}

#[test]
fn a_notice_that_its_provider_dropped_waits_for_the_hours_and_counts_once() {
    let moscow = "+74951234567";
    let (mut world, _, permit) = waiting_notice("ru-debt", Debt, lead(moscow));
    world.report(&permit, DeliveryStatus::Sent, "");
    world.tick(0);
    world.now = at(NIGHT);
    assert_eq!(world.ask_permit(&permit), "hours until 2027-01-13T05:00Z");
    world.now = at("2027-01-13T05:00Z");
    assert_eq!(world.ask_permit(&permit), "yes");
    let history = world.dialler.index().history(&PlainKeys.digest(moscow));
    assert_eq!(history.iter().map(|it| it.called_at).collect::<Vec<_>>(), [world.now]);
    world.decide(|it| it.withdraw_list(&aurora(), &id("lst_1"))).unwrap();
    assert_eq!(world.ask_permit(&permit), "lead");
}

#[test]
fn a_notice_that_a_recovery_held_back_waits_for_the_start_of_its_campaign() {
    let (mut world, _, permit) = waiting_notice("de-sales", Sales, lead(NUMBER));
    world.wait(1);
    world.decide(|it| it.pause_for_recovery(it.now));
    assert_eq!(world.ask_permit(&permit), "campaign until 2027-01-12T10:00Z");
    assert_eq!(
        said(world.decide(|it| it.check_permit(&id("cmp_boreal"), &permit.attempt.attempt_id))),
        "lead"
    );
}

#[test]
fn an_objection_bars_every_call_and_the_rule_sets_bar_those_for_the_campaigns_queue() {
    let thrice: Change =
        |it| ["10", "13", "16"].iter().for_each(|hour| it.call(&format!("2027-01-12T{hour}:00Z"), RINGS_OUT));
    let rows: [(Change, &str, &str); 6] = [
        (pause, "yes", "yes"),
        (|it| it.call(START, Call::Talks("sale")), "yes", "yes"),
        (suppress, "do_not_call", "do_not_call"),
        (withdraw_consent, "consent", "consent"),
        (|it| it.now = at(NIGHT), "hours until 2027-01-13T07:00Z", "yes"),
        (thrice, "limit until 2027-01-13T07:00Z", "yes"),
    ];
    for (change, for_sales, for_support) in rows {
        let mut world = sales();
        change(&mut world);
        assert_eq!(world.ask_call(call(Dial)), for_sales);
        assert_eq!(world.ask_call(CallRequest { queue_id: id("que_support"), ..call(Dial) }), for_support);
        assert_eq!(world.ask_call(CallRequest { number_digest: "other".to_owned(), ..call(Dial) }), "yes");
        assert_eq!(world.ask_call(CallRequest { customer_requested: true, ..call(Request) }), "yes");
        assert_eq!(world.ask_call(call(Dial)), "yes");
    }
    assert_eq!(
        sales().ask_call(CallRequest { due_at: at(NIGHT), ..call(Request) }),
        "hours until 2027-01-13T07:00Z"
    );
}

#[test]
fn a_customers_request_holds_for_its_contact_until_a_later_objection() {
    for (earlier, later, rule) in [
        (suppress as Change, withdraw_consent as Change, "consent"),
        (withdraw_consent, suppress, "do_not_call"),
    ] {
        let mut world = sales();
        earlier(&mut world);
        world.ask_call(CallRequest { customer_requested: true, ..call(Request) });
        world.take_over();
        world.wait(60);
        assert_eq!([Due, Dial].map(|it| world.ask_call(call(it))), ["yes", "yes"]);
        later(&mut world);
        assert_eq!(world.ask_call(call(Due)), rule);
        assert_eq!(
            world.ask_call(CallRequest { contact_id: id("ctc_other"), ..call(Request) }),
            "do_not_call"
        );
        let checks = world.dialler.index().call_checks(&PlainKeys.digest(NUMBER), world.now, 10);
        let checks: Vec<_> = checks
            .iter()
            .map(|it| (it.stage, it.customer_requested, &*it.rule, it.contact_id.is_some()))
            .collect();
        assert_eq!(
            checks,
            [
                (Request, false, "do_not_call", false),
                (Due, true, rule, true),
                (Dial, true, "", true),
                (Request, true, "", true)
            ]
        );
    }
}

#[test]
fn a_later_call_is_agreed_only_within_the_leads_hours() {
    let mut world = sales();
    let permit = world.tick(1).remove(0);
    world.start(&permit, Call::Talks(""));
    let mut agree = |due| {
        world.decide(|it| {
            it.agree_callback(&id("agt_anna"), &permit.attempt.attempt_id.contact_id(), at(due), false)
        })
    };
    let refused = agree(NIGHT).unwrap_err().to_string();
    assert!(
        refused.starts_with(
            "the lead's time is then 2027-01-12 22:00: outside the calling hours until 2027-01-13 08:00"
        ),
        "{refused}"
    );
    assert_eq!(agree("2027-01-13T07:00Z"), Ok(()));
}

#[test]
fn a_do_not_call_code_of_any_agent_of_the_call_bars_all_numbers_of_the_lead() {
    for (codes, suppressed_count) in [(&["objects"][..], 2), (&["objects", "sale"], 2), (&["refusal"], 0)] {
        let mut world = with_do_not_call_code();
        let permit = world.tick(1).remove(0);
        world.play(&permit, Call::Talks(""));
        codes.iter().for_each(|code| world.wrap_up(&permit, code));
        world.tick(0);
        assert_eq!(
            world.dialler.index().entries(&aurora_list(), "", 10).len(),
            suppressed_count,
            "{codes:?}"
        );
    }
}

#[test]
fn a_call_that_follows_such_a_code_at_once_is_refused() {
    let mut world = with_do_not_call_code();
    let permit = world.tick(1).remove(0);
    world.play(&permit, Call::Talks("objects"));
    assert_eq!(world.ask_call(call(Dial)), "do_not_call");
}

#[test]
fn simultaneous_calls_share_a_limit_and_each_counts_once() {
    let (mut world, spent) = (sales(), "limit until 2027-01-13T07:00Z");
    let nth = |n: u32| CallRequest { contact_id: id(&format!("ctc_{n}")), ..call(Dial) };
    // `de-sales` allows three attempts a day. The campaign's call rings, and the second manual call asks twice.
    assert_eq!(world.tick(1).len(), 1);
    assert_eq!([1, 2, 2, 3].map(|n| world.ask_call(nth(n))), ["yes", "yes", "yes", spent]);
    world.wait(1);
    let (number, called_at) = (samples::phone(NUMBER), world.now);
    let first =
        OtherCall { company_id: aurora(), contact_id: id("ctc_1"), number, called_at, connected: false };
    world.decide(|it| it.count_other_call(first, Some(PlainKeys.digest(NUMBER))));
    assert_eq!([2, 3].map(|n| world.ask_call(nth(n))), ["yes", spent]);
    // The second never left.
    world.wait(60);
    assert_eq!([3, 1].map(|n| world.ask_call(nth(n))), ["yes", spent]);
}
