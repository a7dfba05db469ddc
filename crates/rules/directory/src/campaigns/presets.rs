//! Rule sets to start from. They follow secondary sources, and no lawyer has checked them (docs/configure/campaigns.md#calling-rules).
//!
//! A document copies a preset's values into the log, so a later release changes no rule set that is in effect.

use std::ops::RangeInclusive;

use trunkline_model::facts::OpeningSpan;
use trunkline_model::facts::campaigns::CampaignPurpose::{Debt, Notice, Sales, Survey};
use trunkline_model::facts::campaigns::DialMode::{Agentless, Preview, Progressive};
use trunkline_model::facts::campaigns::LimitedEvent::{Attempts, Conversations, Messages, Refusals};
use trunkline_model::facts::campaigns::{CallLimit, DialMode, LimitScope, LimitedEvent, RuleSet};
use trunkline_model::vocabulary::{Millis, RuleSetId};

pub const PRESETS: [&str; 10] = [
    "us-sales",
    "us-fl-sales",
    "us-debt",
    "uk",
    "uk-sales",
    "de-sales",
    "fr-sales",
    "ru-sales",
    "ru-debt",
    "ru-mass",
];

const US_ZONES: &str =
    "America/New_York America/Chicago America/Denver America/Los_Angeles America/Anchorage Pacific/Honolulu";
const RU_ZONES: &str = "Europe/Kaliningrad Europe/Moscow Europe/Samara Asia/Yekaterinburg Asia/Omsk \
    Asia/Krasnoyarsk Asia/Irkutsk Asia/Yakutsk Asia/Vladivostok Asia/Magadan Asia/Kamchatka";

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

fn days(count: i64) -> Millis {
    Millis::from_secs(count * 86_400)
}

fn hours(weekdays: RangeInclusive<u8>, from_hour: u16, to_hour: u16) -> Vec<OpeningSpan> {
    weekdays
        .map(|weekday| OpeningSpan { weekday, from_minute: from_hour * 60, to_minute: to_hour * 60 })
        .collect()
}

fn rolling(event_count_max: u32, event: LimitedEvent, day_count: i64) -> CallLimit {
    CallLimit {
        event,
        scope: LimitScope::Person,
        event_count_max,
        within_ms: days(day_count),
        whole_days: false,
    }
}

fn by_day(event_count_max: u32, event: LimitedEvent, day_count: i64) -> CallLimit {
    CallLimit { whole_days: true, ..rolling(event_count_max, event, day_count) }
}

/// The preset of a name, as the rule set `rul_NAME`.
pub fn preset(name: &str) -> Option<RuleSet> {
    let blank = RuleSet::new(RuleSetId::from_name(name).ok()?);
    let of = |title: &str, region: &str, zones: &str, source: &str| RuleSet {
        title: title.to_owned(),
        source: source.to_owned(),
        regions: words(region),
        time_zones: words(zones),
        ..blank
    };
    let per_debt = |limit| CallLimit { scope: LimitScope::Lead, ..limit };
    Some(match name {
        "us-sales" => RuleSet {
            purposes: vec![Sales],
            hours: hours(1..=7, 8, 21),
            consent_modes: vec![Agentless],
            ring_ms_min: Millis::from_secs(15),
            abandon_limit_basis_points: 300,
            registry: "us-dnc".to_owned(),
            registry_age_ms_max: days(31),
            opt_out_key_required: true,
            ..of("US sales", "US", US_ZONES, "16 CFR 310.4; 47 CFR 64.1200")
        },
        "us-fl-sales" => RuleSet {
            purposes: vec![Sales],
            hours: hours(1..=7, 8, 20),
            limits: vec![rolling(3, Attempts, 1)],
            ..of("Florida sales", "US-FL", "America/New_York America/Chicago", "Florida's telemarketing law")
        },
        "us-debt" => RuleSet {
            purposes: vec![Debt],
            hours: hours(1..=7, 8, 21),
            limits: vec![per_debt(by_day(7, Attempts, 7)), per_debt(by_day(1, Conversations, 7))],
            consent_modes: vec![Agentless],
            ..of("US debt collection", "US", US_ZONES, "12 CFR 1006.14(b)")
        },
        "uk" => RuleSet {
            // Ofcom names no hours. These are the Data & Marketing Association's.
            hours: [hours(1..=5, 8, 21), hours(6..=7, 9, 21)].concat(),
            modes: vec![Agentless, Preview, Progressive],
            ring_ms_min: Millis::from_secs(15),
            abandon_limit_basis_points: 300,
            agent_after_abandoned_ms: days(3),
            agent_after_machine_ms: days(1),
            ..of("UK calls", "GB", "Europe/London", "Ofcom's statement on persistent misuse, 2016; DMA code")
        },
        "uk-sales" => RuleSet {
            purposes: vec![Sales],
            modes: vec![Preview, Progressive],
            registry: "tps".to_owned(),
            registry_age_ms_max: days(28),
            ..of("UK sales", "GB", "Europe/London", "PECR 2003, regulations 19 and 21")
        },
        "de-sales" => RuleSet {
            purposes: vec![Sales],
            hours: [hours(1..=5, 8, 20), hours(6..=6, 9, 18)].concat(),
            holidays: words("01-01 easter-2 easter+1 05-01 easter+39 easter+50 10-03 12-25 12-26"),
            limits: vec![by_day(3, Attempts, 1), by_day(15, Attempts, 7)],
            ring_ms_min: Millis::from_secs(15),
            consent_modes: DialMode::ALL.to_vec(),
            ..of("German sales", "DE", "Europe/Berlin", "UWG §7a; Bundesnetzagentur; code of CCV and DDV")
        },
        "fr-sales" => RuleSet {
            purposes: vec![Sales],
            hours: [hours(1..=5, 10, 13), hours(1..=5, 14, 20)].concat(),
            holidays: words("01-01 easter+1 05-01 05-08 easter+39 easter+50 07-14 08-15 11-01 11-11 12-25"),
            // The sixty days of rest begin with the day after the refusal.
            limits: vec![rolling(4, Attempts, 30), by_day(1, Refusals, 61)],
            consent_modes: DialMode::ALL.to_vec(),
            prefixes: words(
                "+33162 +33163 +33270 +33271 +33377 +33378 +33424 +33425 +33568 +33569 +33948 +33949",
            ),
            ..of(
                "French sales",
                "FR",
                "Europe/Paris",
                "decree 2022-1313; L223-1 as from 11 August 2026; Arcep",
            )
        },
        "ru-sales" => RuleSet {
            purposes: vec![Sales],
            modes: vec![Preview],
            consent_modes: DialMode::ALL.to_vec(),
            ..of("Russian advertising", "RU", RU_ZONES, "38-FZ, article 18")
        },
        "ru-debt" => RuleSet {
            purposes: vec![Debt],
            hours: [hours(1..=5, 8, 22), hours(6..=7, 9, 20)].concat(),
            holidays: words(
                "01-01 01-02 01-03 01-04 01-05 01-06 01-07 01-08 02-23 03-08 05-01 05-09 06-12 11-04",
            ),
            holiday_from_minute: 9 * 60,
            holiday_to_minute: 20 * 60,
            limits: [(1, 1), (2, 7), (8, 31)]
                .into_iter()
                .flat_map(|(most, days)| {
                    [rolling(most, Conversations, days), rolling(2 * most, Messages, days)]
                })
                .collect(),
            ..of("Russian debt collection", "RU", RU_ZONES, "230-FZ")
        },
        "ru-mass" => RuleSet {
            purposes: vec![Survey, Notice],
            consent_modes: DialMode::ALL.to_vec(),
            ..of("Russian mass calls", "RU", RU_ZONES, "41-FZ, as from 1 September 2025")
        },
        _ => return None,
    })
}
