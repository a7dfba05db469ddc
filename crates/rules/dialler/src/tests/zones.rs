//! The zones of leads.

use trunkline_model::facts::NumberZone;

use super::*;
use crate::compliance::{ComplianceTally, local_times};
use crate::list::RowRules;

const SUMMER: &str = "2027-07-15T13:05Z";

/// `number|state|zone`
fn listed(row: &str) -> ListedLead {
    listed_under("Phone|State|Time zone", row)
}

fn listed_under(header: &str, row: &str) -> ListedLead {
    let columns = Columns::new(&header.split('|').map(str::to_owned).collect::<Vec<_>>(), &[]);
    let rules = RowRules { columns, country: "US".to_owned(), by_email: false, now: at(SUMMER) };
    rules.read(1, row.split('|').map(str::to_owned).collect()).lead.unwrap()
}

fn shown(zone: &str, source: &str) -> String {
    format!("{}:{source}", zone.rsplit('/').next().unwrap())
}

/// The zones of a row, and its remarks.
fn located(lead: &ListedLead, number_zones: &[NumberZone]) -> String {
    match lead.locate(number_zones, at(SUMMER)) {
        Ok((place, notice)) => {
            let notices = lead.notices.iter().chain(&notice).map(|it| it.as_str().to_owned());
            place
                .zones
                .iter()
                .map(|it| shown(it.0, it.1.as_str()))
                .chain(notices)
                .collect::<Vec<_>>()
                .join(" ")
        }
        Err(refusal) => refusal.as_str().to_owned(),
    }
}

#[track_caller]
fn check(number_zones: &[NumberZone], rows: &[(&str, &str)]) {
    let said: Vec<_> = rows.iter().map(|(row, _)| located(&listed(row), number_zones)).collect();
    let wrong: Vec<_> = rows.iter().zip(&said).filter(|((_, expected), said)| expected != *said).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

fn world(presets: &[&str]) -> World {
    let hours = preset("us-debt").unwrap().hours;
    let debts = campaign(CampaignPurpose::Debt, DialMode::Progressive);
    World::new(SUMMER, presets, vec![Campaign { hours, time_zone: "America/New_York".to_owned(), ..debts }])
}

fn zones(world: &World, lead_id: &LeadId) -> String {
    let evidence = world.verdict(lead_id, world.now).evidence;
    local_times(&evidence).map(|it| shown(it.1, it.2)).collect::<Vec<_>>().join(" ")
}

#[test]
fn region_and_numbers_give_every_zone_in_which_the_lead_may_be() {
    check(
        &[],
        &[
            ("808 555 0101", "Honolulu:prefix"),
            ("212 555 0101|N.Y.", "New_York:region"),
            ("212 555 0101|Hawaii", "New_York:prefix Honolulu:region"),
            ("850 555 0101", "Chicago:prefix New_York:prefix"),
            ("305 555 0101|FLA", "New_York:prefix"),
            ("303 555 0101|TX", "Chicago:region Denver:region"),
            ("775 555 0101|NV", "Los_Angeles:region"),
            ("416 555 0101|CO", "Denver:region Toronto:prefix"),
            ("212 555 0101|XX", "New_York:prefix region_unread"),
            ("800 555 0101|WA", "Los_Angeles:region"),
            ("212 555 0101|CA - California", "Los_Angeles:region New_York:prefix"),
            ("212 555 0101|California (CA)", "Los_Angeles:region New_York:prefix"),
            ("212 555 0101|CA, USA", "Los_Angeles:region New_York:prefix"),
            ("212 555 0101|CA, HI", "New_York:prefix region_unread"),
            ("+52 55 1234 5678|BC", "Mexico_City:prefix region_unread"),
            ("+49 30 23125100|BE", "Berlin:prefix"),
            ("+33 6 12 34 56 78", "Paris:prefix"),
            ("+33 6 92 12 34 56", "Reunion:prefix"),
            ("671 477 0101", "Guam:prefix"),
            ("+81 3 1234 5678", "Tokyo:prefix"),
            ("+34 928 123456", "Canary:prefix"),
            ("+7 401 2123456", "Kaliningrad:prefix"),
            ("+7 914 1234567", "zone_unknown"),
            ("+7 914 1234567|Приморский край", "Vladivostok:region"),
            ("+7 914 1234567|г.Санкт-Петербург", "Moscow:region"),
            ("+7 916 1234567, +7 495 1234567", "Moscow:prefix"),
            ("+61 412 345 678|WA", "Perth:region"),
            ("+34 612 345 678, +49 30 23125100", "Canary:country Berlin:prefix Madrid:country zone_unknown"),
        ],
    );
}

#[test]
fn a_zone_column_means_what_people_mean() {
    check(
        &[],
        &[
            ("212 555 0101||EST", "New_York:column"),
            ("212 555 0101||EST/EDT", "New_York:column"),
            ("212 555 0101||Pacific", "Los_Angeles:column zone_differs"),
            ("212 555 0101||MST", "Denver:column Phoenix:column zone_differs"),
            ("602 555 0101||MST", "Phoenix:column"),
            ("303 555 0101||MST", "Denver:column"),
            ("312 555 0101||(UTC-06:00) Central Time (US & Canada)", "Chicago:column"),
            ("313 555 0101||(GMT-05:00) Eastern Standard Time (America/Detroit)", "Detroit:column"),
            ("312 555 0101||-5.00", "Chicago:column"),
            ("415 555 0101||UTC−5", "Chicago:column New_York:column zone_differs"),
            ("415 555 0101||GMT+9", "GMT-9:column zone_differs"),
            ("415 555 0101||N/A", "Los_Angeles:prefix"),
            ("+44 20 7946 0001||GMT", "London:column"),
            ("+86 10 1234 5678||CST", "Shanghai:column"),
            ("+91 81234 56789||IST", "Kolkata:column"),
            ("+91 81234 56789||+0530", "Kolkata:column"),
            ("+7 914 1234567||МСК+7", "Vladivostok:column"),
            ("+7 914 1234567||msk - 1", "Kaliningrad:column"),
            ("+7 914 1234567||+4", "Krasnoyarsk:column Samara:column"),
            ("+7 914 1234567||+7 МСК", "Vladivostok:column"),
            ("+7 914 1234567||MCK+7", "Vladivostok:column"),
            ("+7 914 1234567||Владивосток", "Vladivostok:column"),
            ("+7 914 1234567||Russian Standard Time", "Moscow:column"),
            ("+44 20 7946 0001||GMT Standard Time", "London:column"),
            ("+61 412 345 678||Brisbane", "Brisbane:column"),
            ("+61 412 345 678||E. Australia Standard Time", "Brisbane:column"),
            ("+52 656 123 4567||Mountain", "Ciudad_Juarez:column"),
            ("867 555 0145|YT|Pacific", "Whitehorse:column"),
            ("415 555 0101||america_slash_los_angeles", "Los_Angeles:column"),
            ("415 555 0101||Unknown", "Los_Angeles:prefix"),
            ("415 555 0101||UTC", "Los_Angeles:prefix zone_ignored"),
            ("415 555 0101||Etc/UTC", "Los_Angeles:prefix zone_ignored"),
            ("415 555 0101||0.00", "Los_Angeles:prefix zone_ignored"),
            ("212 555 0101||East", "unknown_zone"),
            ("212 555 0101||IST", "unknown_zone"),
            ("212 555 0101||3", "unknown_zone"),
            ("212 555 0101||EST/PST", "unknown_zone"),
            ("212 555 0101||UTC+99", "unknown_zone"),
            ("212 555 0101||Mars", "unknown_zone"),
        ],
    );
}

#[test]
fn the_headings_of_crm_exports_give_the_place_or_a_remark() {
    let (both, column) = ("New_York:prefix Honolulu:region", "Honolulu:column zone_differs");
    for (headings, cells, expected) in [
        ("Billing State/Province", "HI", both),
        ("Address 1: State/Province", "HI", both),
        ("primary_address_state", "HI", both),
        ("state_abbr", "HI", both),
        ("ST", "HI", both),
        ("Region|State", "NE|HI", both),
        ("Region|State", "HI|", both),
        ("Billing State|Shipping State", "NY|HI", "New_York:region Honolulu:region"),
        ("Contact Time Zone", "Pacific/Honolulu", column),
        ("Time_Zone__c", "Honolulu", column),
        ("Часовой пояс клиента", "Honolulu", column),
        ("UTC offset", "-10", "Adak:column Honolulu:column zone_differs"),
        ("Zone|Time zone", "Central|Honolulu", column),
        ("Owner time zone", "HST", "New_York:prefix column_unused"),
        ("Ticket state", "HI", "New_York:prefix column_unused"),
        ("Shipping zone|Real estate|gmt_offset_now", "3|HI|0.00", "New_York:prefix"),
    ] {
        let lead = listed_under(&format!("Phone|{headings}"), &format!("212 555 0101|{cells}"));
        assert_eq!(located(&lead, &[]), expected, "{headings}");
    }
}

#[test]
fn an_operators_area_code_corrects_the_table_and_its_country_code_only_fills_gaps() {
    let own = [("+1", "America/New_York"), ("+1850", "America/Chicago"), ("+33", "Europe/Paris")];
    check(
        &own.map(|it| NumberZone { prefix: it.0.to_owned(), time_zone: it.1.to_owned() }),
        &[
            ("850 555 0101", "Chicago:number_zones"),
            ("800 555 0101", "New_York:number_zones"),
            ("+33 6 12 34 56 78", "Paris:number_zones"),
            ("+33 6 96 12 34 56", "Martinique:prefix"),
            ("808 555 0101", "Honolulu:prefix"),
            ("671 477 0101", "Guam:prefix"),
        ],
    );
}

#[test]
fn the_campaigns_zone_opens_no_hours_for_a_number_elsewhere() {
    for (presets, row, expected) in [
        (&[][..], "808 555 0101", "2027-07-15T18:00Z"),
        (&[], "+61 412 345 678", "2027-07-16T00:00Z"),
        (&["us-debt"], "212 555 0101", "yes"),
        (&["us-debt"], "800 555 0101", "2027-07-15T18:00Z"),
        (&["ru-debt"], "+7 495 1234567", "yes"),
        (&[], "+881 6 1234 5678", "not now"),
    ] {
        let mut world = world(presets);
        let lead_id = world.import(listed(row));
        world.check(&lead_id, &[(SUMMER, expected)]);
    }
}

#[test]
fn a_merged_row_replaces_weaker_evidence_and_adds_to_any_other() {
    for (first, second, expected) in [
        ("+7 914 1234567", "+7 914 1234567|Омская обл.", "Omsk:region"),
        ("212 555 0101", "212 555 0101||PST", "Los_Angeles:column"),
        ("212 555 0101||PST", "212 555 0101", "Los_Angeles:column"),
        ("212 555 0101||PST", "212 555 0101||CST", "Chicago:column Los_Angeles:column"),
        ("212 555 0101", "212 555 0101, 808 555 0101", "New_York:prefix Honolulu:prefix"),
    ] {
        let mut world = world(&[]);
        let lead_id = world.import(listed(first));
        world.import(listed(second));
        assert_eq!(zones(&world, &lead_id), expected, "{first}, then {second}");
    }
}

#[test]
fn leads_of_an_earlier_release_get_the_zones_of_what_it_stored() {
    for (region, zone, expected) in [
        ("US-HI", "", "Honolulu:region"),
        ("US-FLA", "", "Chicago:region New_York:region"),
        ("JP", "", "Tokyo:country"),
        ("US", "EST", "New_York:unrecorded"),
    ] {
        let mut world = world(&[]);
        let lead_id = world.import(listed("212 555 0101"));
        for it in &mut world.log {
            let CampaignFact::LeadsAdded { rows, .. } = &mut it.fact else { continue };
            [rows[0].regions, rows[0].time_zones, rows[0].zone_sources] =
                [region, zone, ""].map(|it| it.split_whitespace().map(str::to_owned).collect());
        }
        world.take_over();
        assert_eq!(zones(&world, &lead_id), expected);
    }
}

#[test]
fn the_report_has_each_zone_with_its_source_and_only_the_ringing_that_the_dialler_ended() {
    let (mut world, mut tally) = (world(&[]), ComplianceTally::default());
    world.import(listed("312 555 0101|NY"));
    for now in [SUMMER, "2027-07-15T20:00Z"] {
        world.call(now, RINGS_OUT);
    }
    let mut attempts = world.dialler.index().attempts(&main_id(), Timestamp(0), Timestamp(i64::MAX), None, 9);
    let refused = attempts[1].settlement.as_mut().unwrap();
    (refused.sip_status, refused.ring_ms) = (480, Millis(100));
    attempts.iter().for_each(|it| tally.add(it.permitted_at, &it.evidence, it.settlement.as_ref().unwrap()));
    let rows = tally.zones.iter().map(|((zone, source), it)| {
        format!("{} {} {}-{}", shown(zone, source), it.attempt_count, it.earliest_time, it.latest_time)
    });
    assert_eq!(rows.collect::<Vec<_>>(), ["Chicago:prefix 2 08:05-15:00", "New_York:region 2 09:05-16:00"]);
    assert_eq!(tally.unanswered_ring_ms_min, Some(Millis(9_000)));
}
