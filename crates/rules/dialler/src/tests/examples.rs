//! The rules of each country, by worked examples, and what lists and do-not-call lists do to leads.

use trunkline_model::facts::campaigns::CampaignPurpose::{Debt, Sales, Survey};
use trunkline_model::facts::campaigns::DialMode::{Agentless, Predictive, Progressive};
use trunkline_model::facts::campaigns::{CloseReason, RowFate};

use super::*;
use crate::{Constraint, Rejection};

fn eager(purpose: CampaignPurpose) -> Campaign {
    let mut it = campaign(purpose, Progressive);
    (it.retry.unanswered_ms, it.retry.connected_ms, it.retry.abandoned_ms) =
        (Millis(1), Millis(1), Millis(1));
    it
}

fn zoned(number: &str, zone: &str) -> ListedLead {
    ListedLead { zone: zone.to_owned(), ..lead(number) }
}

fn load_registry(world: &mut World, numbers: &[&str]) {
    let (digests, now) = (numbers.iter().map(|it| PlainKeys.digest(it)).collect(), world.now);
    world.decide(|it| it.load_registry(&aurora(), "us-dnc", now, digests, true)).unwrap();
}

#[test]
fn after_an_abandoned_call_in_london_an_agent_waits_for_72_hours_across_the_clock_change() {
    let mut world = World::new("2027-03-26T09:00Z", &["uk"], vec![eager(Survey)]);
    let lead_id = world.import(lead("+442079460000"));
    world.call("2027-03-26T10:00Z", Call::Abandoned);
    let required = |now| world.verdict(&lead_id, at(now)).evidence.agent_required;
    assert_eq!(["2027-03-29T10:59+01:00", "2027-03-29T11:00+01:00"].map(required), [true, false]);
}

#[test]
fn a_lead_in_florida_of_unknown_zone_is_called_while_both_zones_are_open_and_three_times_in_24_hours() {
    let mut world = World::new("2027-01-12T00:00Z", &["us-sales", "us-fl-sales"], vec![eager(Sales)]);
    load_registry(&mut world, &[]);
    let lead_id = world.import(ListedLead { region: "US-FL".to_owned(), ..lead("+18505550100") });
    world.check(
        &lead_id,
        &[
            ("2027-01-12T13:59Z", "2027-01-12T14:00Z"),
            ("2027-01-13T00:59Z", "yes"),
            // The permit would outlast the hours.
            ("2027-01-13T00:59:59Z", "2027-01-13T14:00Z"),
        ],
    );
    for now in ["2027-01-12T15:00Z", "2027-01-12T18:00Z", "2027-01-12T22:00Z"] {
        world.call(now, RINGS_OUT);
    }
    // The past keeps its answers.
    world.check(&lead_id, &[("2027-01-12T23:00Z", "2027-01-13T15:00Z"), ("2027-01-12T21:00Z", "yes")]);
}

#[test]
fn us_debts_are_limited_one_by_one_in_days_of_the_calendar() {
    let mut world = World::new("2027-03-01T00:00Z", &["us-debt"], vec![eager(Debt)]);
    let debt = |key: &str| ListedLead { key: key.to_owned(), ..zoned("+12125550100", "America/New_York") };
    let first = world.import(debt("loan"));
    (14..21).for_each(|hour| world.call(&format!("2027-03-01T{hour}:00Z"), RINGS_OUT));
    let second = world.import(debt("card"));
    world.call("2027-03-03T20:00Z", Call::Talks("promise"));
    world.check(&first, &[("2027-03-04T15:00Z", "2027-03-08T13:00Z")]);
    world.check(&second, &[("2027-03-04T15:00Z", "2027-03-10T13:00Z")]);
}

#[test]
fn a_russian_debtor_has_shorter_hours_on_a_holiday_and_two_conversations_a_week() {
    let mut world = World::new("2027-03-01T00:00Z", &["ru-debt"], vec![eager(Debt)]);
    let lead_id = world.import(zoned("+79123456789", "Europe/Moscow"));
    world.check(
        &lead_id,
        &[("2027-03-08T08:30+03:00", "2027-03-08T06:00Z"), ("2027-03-09T08:30+03:00", "yes")],
    );
    world.call("2027-03-15T10:00+03:00", Call::Talks("promise"));
    world.call("2027-03-16T11:00+03:00", Call::Talks("promise"));
    world.check(&lead_id, &[("2027-03-18T12:00+03:00", "2027-03-22T07:00Z")]);
}

#[test]
fn a_french_refusal_rests_for_sixty_days_and_then_waits_for_a_working_day() {
    let mut world = World::new("2027-03-01T00:00Z", &["fr-sales"], vec![eager(Sales)]);
    let lead_id = world.import(lead("+33199001234"));
    world.call("2027-03-01T11:00+01:00", Call::Talks("refusal"));
    world.check(&lead_id, &[("2027-04-30T15:00+02:00", "2027-05-03T08:00Z")]);
}

#[test]
fn an_old_registry_copy_stops_all_calls_and_a_new_one_replaces_its_numbers() {
    let mut world = World::new("2027-01-04T18:00Z", &["us-sales"], vec![eager(Sales)]);
    let lead_id = world.import(zoned("+12125550100", "America/New_York"));
    world.check(&lead_id, &[("2027-01-04T18:00Z", "not now")]);
    load_registry(&mut world, &["+12125550101"]);
    let listed = world.import(zoned("+12125550101", "America/New_York"));
    world.check(&listed, &[("2027-01-05T18:00Z", "registered")]);
    world.check(&lead_id, &[("2027-02-04T18:00Z", "yes"), ("2027-02-04T18:01Z", "not now")]);
    world.now = at("2027-02-05T18:00Z");
    assert!(world.tick(1).is_empty());
    let CampaignStatus { constraint, detail, .. } = world.status();
    assert_eq!(
        (constraint, &*detail),
        (Constraint::Rules, "the copy of us-dnc of 2027-01-04 13:00 is older than 31d")
    );
    load_registry(&mut world, &["+12125550100"]);
    assert!(!world.dialler.index().is_registered(
        &aurora(),
        "us-dnc",
        &PlainKeys.digest("+12125550101"),
        world.now
    ));
    world.check(&lead_id, &[("2027-02-05T18:00Z", "registered"), ("2027-01-20T18:00Z", "yes")]);
}

#[test]
fn no_permit_follows_an_opt_out_even_from_a_newer_list_until_it_is_lifted() {
    let other = Campaign { campaign_id: id("cpg_other"), ..eager(Survey) };
    let mut world = World::new("2027-01-04T10:00Z", &[], vec![eager(Survey), other]);
    world.import(lead("+493023125100"));
    let permit = world.tick(1).remove(0);
    world.start(&permit, Call::Abandoned);
    let crate::AttemptRecord { attempt_id, campaign_id, lead_id, .. } = permit.attempt;
    world.contact(ContactFact::OptOutHeard {
        contact_id: attempt_id.contact_id(),
        attempt_id,
        campaign_id,
        lead_id,
    });
    let newer = world.import_into(&id("cpg_other"), vec![lead("+493023125100")]).remove(0);
    world.wait(3_600);
    assert!(world.tick(1).is_empty());
    world.check(&newer, &[("2027-01-04T11:00Z", "suppressed")]);
    world.wait(60);
    assert!(world.decide(|it| it.lift_entry(&aurora_list(), &PlainKeys.digest("+493023125100"))));
    world.check(&newer, &[("2027-01-04T11:00Z", "suppressed"), ("2027-01-04T11:01Z", "yes")]);
}

#[test]
fn a_later_row_that_says_no_withdraws_the_consent_for_every_number_of_its_lead() {
    let mut world = World::new("2027-03-25T10:00Z", &["de-sales"], vec![eager(Sales)]);
    let row = |number| ListedLead { key: "7".to_owned(), ..lead(number) };
    let lead_id = world.import(row("+493023125100"));
    world.now = at("2027-03-25T11:00Z");
    let said = super::lists::import(&mut world, "ID,Phone,Consent|7,030 23125101,no", 1);
    assert!(said.starts_with("merged consent_denied"), "{said}");
    world.check(&lead_id, &[("2027-03-25T10:30Z", "yes"), ("2027-03-25T11:30Z", "no_consent")]);
}

#[test]
fn german_sales_need_a_consent_that_no_list_brings_back_and_rest_on_easter_monday() {
    let mut world = World::new("2027-03-25T10:00Z", &["de-sales"], vec![eager(Sales)]);
    let lead_id = world.import(ListedLead { consent_at: None, ..lead("+493023125100") });
    let consent = |world: &mut World, now: &str, granted| {
        world.now = at(now);
        let digest = PlainKeys.digest("+493023125100");
        world
            .decide(|it| it.record_consent(&aurora(), &digest, granted, at(now), "web form".to_owned()))
            .unwrap();
    };
    consent(&mut world, "2027-03-25T11:00Z", true);
    consent(&mut world, "2027-04-01T11:00Z", false);
    world.import(ListedLead { consent_at: Some(world.now), ..lead("+493023125100") });
    world.check(
        &lead_id,
        &[
            ("2027-03-25T10:30Z", "no_consent"),
            ("2027-03-25T11:30Z", "yes"),
            ("2027-03-28T11:30Z", "2027-03-30T06:00Z"),
            ("2027-04-01T11:30Z", "no_consent"),
        ],
    );
}

#[test]
fn the_presets_keep_the_industry_codes_hours_and_russian_notices_need_a_consent() {
    // 2027-01-16 is a Saturday.
    for (preset, purpose, number, consents, now, expected) in [
        ("uk", Survey, "+442079460000", true, "2027-01-15T02:30Z", "2027-01-15T08:00Z"),
        ("uk", Survey, "+442079460000", true, "2027-01-15T21:00Z", "2027-01-16T09:00Z"),
        ("de-sales", Sales, "+493023125100", true, "2027-01-16T07:30Z", "2027-01-16T08:00Z"),
        ("de-sales", Sales, "+493023125100", true, "2027-01-16T17:00Z", "2027-01-18T07:00Z"),
        ("ru-mass", Survey, "+74951234567", true, "2027-01-15T10:00Z", "yes"),
        ("ru-mass", Survey, "+74951234567", false, "2027-01-15T10:00Z", "no_consent"),
    ] {
        let mut world = World::new(now, &[preset], vec![eager(purpose)]);
        let listed = lead(number);
        let lead_id =
            world.import(ListedLead { consent_at: listed.consent_at.filter(|_| consents), ..listed });
        world.check(&lead_id, &[(now, expected)]);
    }
}

#[test]
fn a_campaign_that_breaks_a_rule_set_calls_no_lead_of_that_place() {
    let keyless = Campaign { opt_out_key: String::new(), ..campaign(Sales, Agentless) };
    for (presets, campaign, number, expected) in [
        ("uk", campaign(Survey, Predictive), "+442079460000", "the mode predictive is not allowed"),
        (
            "uk",
            Campaign { ring_ms: Millis(9_000), ..eager(Survey) },
            "+447400123456",
            "calls must ring for 15s",
        ),
        ("ru-sales", eager(Sales), "+79123456789", "the mode progressive is not allowed"),
        (
            "fr-sales",
            Campaign { caller_id: Some(samples::phone("+33612345678")), ..eager(Sales) },
            "+33199001234",
            "the caller id is outside",
        ),
        ("us-sales", keyless, "+12125550100", "the campaign needs an opt-out key"),
        ("us-fl-sales", eager(Sales), "+12125550100", "no rule set covers sales for US"),
        ("de-sales", eager(Sales), "+33199001234", "no rule set covers sales for FR"),
    ] {
        let mut world = World::new("2027-01-12T10:00Z", &[presets], vec![campaign]);
        world.import(lead(number));
        assert!(world.tick(1).is_empty());
        assert!(world.status().detail.starts_with(expected), "{presets}: {:?}", world.status());
    }
}

#[test]
fn rows_add_up_wait_for_the_end_of_their_list_and_are_added_once() {
    let mut world = World::new("2027-01-12T10:00Z", &[], vec![eager(Survey)]);
    let two = ListedLead {
        numbers: ["+79123456780", "+79123456781"].map(samples::phone).to_vec(),
        ..ListedLead::default()
    };
    let leads = [
        Ok(lead("+79123456789")),
        Ok(lead("+79123456789")),
        Err(crate::list::RowRefusal::DigitsLost),
        Ok(two),
    ];
    let cells = vec!["a".to_owned(), String::new()];
    let rows: Vec<NewRow> = (1..)
        .zip(leads)
        .map(|(line_number, lead)| NewRow { cells: cells.clone(), ..NewRow::of(line_number, lead) })
        .collect();
    let add = |world: &mut World, rows: &[NewRow]| {
        world
            .decide(|it| it.add_rows(&aurora(), &main_id(), matcher(&id("lst_a")), rows.to_vec(), &PlainKeys))
    };
    let first = add(&mut world, &rows[..2]).unwrap();
    world.take_over();
    let fates: Vec<RowFate> =
        first.iter().chain(&add(&mut world, &rows).unwrap()).map(|it| it.fate).collect();
    assert_eq!(fates, [RowFate::Taken, RowFate::Merged, RowFate::Refused, RowFate::Taken]);
    assert_eq!(crate::split_cells(&first[0].sealed_cells), cells);
    assert!(world.tick(5).is_empty());
    let list = world
        .decide(|it| it.finish_list(&aurora(), &main_id(), &id("lst_a"), String::new(), Vec::new()))
        .unwrap();
    assert_eq!((list.taken_count, list.merged_count, list.refused_count), (2, 1, 1));
    assert_eq!(world.tick(1).len(), 1);
    assert_eq!(
        world.decide(|it| it.withdraw_list(&id("cmp_other"), &id("lst_a"))),
        Err(Rejection::UnknownList)
    );
    world.decide(|it| it.withdraw_list(&aurora(), &id("lst_a"))).unwrap();
    assert!(world.tick(5).is_empty());
    let tallies = world.dialler.index().tallies(&main_id());
    let tallies: Vec<_> = tallies.iter().map(|it| (it.class.calling, it.class.closed, it.count)).collect();
    assert_eq!(tallies, [(true, None, 1), (false, Some(CloseReason::Withdrawn), 1)]);
}

#[test]
fn an_erased_lead_is_not_found_and_its_opt_out_stays() {
    let mut world = World::new("2027-01-12T10:00Z", &[], vec![eager(Survey)]);
    let lead_id = world.import(lead("+493023125100"));
    world.decide(|it| it.suppress(&aurora(), "+493023125100", &PlainKeys));
    world.decide(|it| it.erase_lead(&lead_id));
    assert!(world.dialler.index().holders(&PlainKeys.digest("+493023125100")).is_empty());
    let again = world.import(lead("+493023125100"));
    assert_ne!(again, lead_id);
    world.check(&again, &[("2027-01-12T10:00Z", "suppressed")]);
}

#[test]
fn a_lead_that_is_called_is_found_by_its_e_mail_column_until_it_is_erased() {
    let mut world = World::new("2027-01-12T10:00Z", &[], vec![eager(Survey)]);
    let lead_id = world.import(ListedLead { email: "ann@example.com".to_owned(), ..lead("+493023125100") });
    world.import(lead("+493023125101"));
    let found = |world: &World| -> Vec<LeadId> {
        let leads = world.dialler.index().personal_leads(&PlainKeys.digest("ann@example.com"));
        leads.into_iter().map(|it| it.lead_id).collect()
    };
    assert_eq!(found(&world), std::slice::from_ref(&lead_id));
    world.decide(|it| it.erase_lead(&lead_id));
    assert!(found(&world).is_empty());
}

#[test]
fn a_number_that_the_operator_bars_is_left_out_at_the_import() {
    let mut world = World::new("2027-01-12T10:00Z", &[], vec![eager(Survey)]);
    let numbers = ["+499001234567", "+493023125100"].map(samples::phone).to_vec();
    world.import_into(
        &main_id(),
        vec![lead("+499001234568"), ListedLead { numbers, ..ListedLead::default() }],
    );
    assert_eq!(world.dialler.index().rows(&id("lst_1"), 1, 1)[0].remarks, ["barred_number"]);
    let called: Vec<String> = world.tick(5).into_iter().map(|it| it.sealed_number).collect();
    assert_eq!(called, ["+493023125100"]);
}
