//! Tariff plans of another program, converted to contracts: each published call costs what exact arithmetic says.
use crate::data;

use std::collections::BTreeMap;
use std::path::Path;

use trunkline_billing_rules::{Bill, Billable, Month, Usage, UsageKind, bill};
use trunkline_model::facts::{Activity, Measure, Price, Steps, Surcharge, SurchargeHours, Tariff, WorkSpan};
use trunkline_model::vocabulary::{Currency, Exact, Millis, Money, Timestamp};

/// Calls whose cost or number of parts differs from what the other program says, and why.
const DIFFERENCES: &[(&str, &str)] = &[
    ("g02", "upstream rounds each minute up to four decimals, and notes that it should not"),
    ("g06", "upstream counts Friday evening and the weekend apart, which have one price"),
    ("g18", "upstream rounds each second up"),
    ("g19", "upstream rounds each second up, and loses a part of the sum"),
    ("g20", "upstream rounds each second up"),
    ("g21", "upstream rounds each increment"),
];

type Rows = Vec<Vec<String>>;

/// The rows of a file, without comments.
fn rows(path: &Path) -> Rows {
    let text = std::fs::read_to_string(path).unwrap_or_default();
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(|line| line.split(',').map(str::to_owned).collect()).collect()
}

fn instant(text: &str) -> Timestamp {
    Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond())
}

/// `60s`, or a number of seconds.
fn span(text: &str) -> Millis {
    Millis::from_secs(text.trim_end_matches('s').parse().unwrap())
}

fn euros(text: &str) -> Money {
    Money::parse(Currency::parse("EUR").unwrap(), text).unwrap()
}

/// The rates of one timing: the rows of a rate, and the hours in which they count.
struct Timed {
    rates: Rows,
    hours: Vec<SurchargeHours>,
}

struct Plans(BTreeMap<&'static str, Rows>);

impl Plans {
    fn read(folder: &Path) -> Self {
        let files = ["Destinations", "Timings", "Rates", "DestinationRates", "RatingPlans", "RatingProfiles"];
        Self(files.into_iter().map(|name| (name, rows(&folder.join(format!("{name}.csv"))))).collect())
    }

    fn of<'a>(&'a self, file: &str, id: &'a str) -> impl Iterator<Item = &'a Vec<String>> {
        self.0[file].iter().filter(move |row| row[0] == id)
    }

    /// The plans of a caller with the times from which they count.
    fn profiles(&self, tenant: &str, category: &str, subject: &str) -> Vec<(Timestamp, &str)> {
        let of = |subject: &str| -> Vec<(Timestamp, &str)> {
            let rows = self.0["RatingProfiles"].iter();
            let rows = rows.filter(|row| [&row[0], &row[1], &row[2]] == [tenant, category, subject]);
            rows.map(|row| (instant(&row[3]), row[4].as_str())).collect()
        };
        let mut found = of(subject);
        if found.is_empty() {
            found = of("*any");
        }
        found.sort();
        found
    }

    /// The length of the dialled number's prefix that a destination matches.
    fn fit(&self, destination: &str, dialled: &str) -> Option<usize> {
        if destination == "*any" {
            return Some(0);
        }
        let prefixes = self.of("Destinations", destination).map(|row| row[1].as_str());
        prefixes.filter(|it| dialled.starts_with(*it)).map(str::len).max()
    }

    /// What a plan charges for a number, by timing.
    fn timed(&self, plan: &str, dialled: &str) -> Vec<Timed> {
        let entries = self.of("RatingPlans", plan).filter_map(|entry| {
            let rates = self.of("DestinationRates", &entry[1]);
            let best = rates.filter_map(|row| Some((self.fit(&row[1], dialled)?, &row[2]))).max()?;
            let rates = self.of("Rates", best.1).cloned().collect();
            Some(Timed { rates, hours: self.hours(plan, &entry[2]) })
        });
        entries.collect()
    }

    /// The hours of a timing: from its time to that of the next one of the plan on the same day.
    fn hours(&self, plan: &str, timing: &str) -> Vec<SurchargeHours> {
        let days = |row: &Vec<String>| -> Vec<u8> {
            if row[4] == "*any" {
                (1..=7).collect()
            } else {
                row[4].split(';').map(|it| it.parse().unwrap()).collect()
            }
        };
        let minute = |row: &Vec<String>| {
            let parts: Vec<u16> = row[5].split(':').map(|it| it.parse().unwrap()).collect();
            parts[0] * 60 + parts[1]
        };
        let others: Vec<&Vec<String>> =
            self.of("RatingPlans", plan).flat_map(|entry| self.of("Timings", &entry[2])).collect();
        let Some(own) = self.of("Timings", timing).next() else { return Vec::new() };
        let hours = days(own).into_iter().map(|weekday| {
            let later = others.iter().filter(|it| days(it).contains(&weekday)).map(|it| minute(it));
            let to_minute = later.filter(|it| *it > minute(own)).min().unwrap_or(1_440);
            SurchargeHours { weekday, from_minute: minute(own), to_minute }
        });
        hours.collect()
    }
}

/// The contract that charges as these rates do, for a call that begins at `at`.
fn tariff(timed: &[Timed], at: Timestamp, connects: bool) -> Tariff {
    let local = jiff::tz::TimeZone::UTC.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap());
    let (weekday, minute) =
        (local.weekday().to_monday_one_offset() as u8, local.hour() as u16 * 60 + local.minute() as u16);
    let now = |it: &&Timed| {
        let within =
            |it: &SurchargeHours| it.weekday == weekday && (it.from_minute..it.to_minute).contains(&minute);
        it.hours.is_empty() || it.hours.iter().any(within)
    };
    let (base, first) = (&timed[0], timed.iter().find(now).unwrap());
    let starts: Vec<Millis> = base.rates.iter().map(|row| span(&row[5])).collect();
    let prices = base.rates.iter().enumerate().map(|(nth, row)| Price {
        per_ms: span(&row[3]),
        steps: Steps { first_ms: span(&row[4]), next_ms: span(&row[4]), ..Steps::EXACT },
        after_ms: starts[nth],
        length_ms_max: starts.get(nth + 1).map_or(Millis::ZERO, |next| *next - starts[nth]),
        ..Price::new(&format!("from {}", row[5]), Measure::ContactTime, euros(&row[2]))
    });
    let rate = |it: &Timed| euros(&it.rates[0][2]).micros;
    let surcharges = timed.iter().skip(1).filter(|it| rate(it) != rate(base)).map(|it| Surcharge {
        name: "timing".to_owned(),
        basis_points: i32::try_from(rate(it) * 10_000 / rate(base) - 10_000).unwrap(),
        hours: it.hours.clone(),
        dates: Vec::new(),
        calendar_id: None,
    });
    let connect = Price::new("connect", Measure::Contacts, euros(&first.rates[0][1]));
    // Without a surcharge of its own: the fee is the one of the time at which the call begins.
    let factor = surcharges.clone().any(|it| it.hours == first.hours);
    let connect = (connects && !factor).then_some(connect);
    Tariff { prices: prices.chain(connect).collect(), surcharges: surcharges.collect(), ..Tariff::default() }
}

fn charge(tariff: &Tariff, call: &Usage, counts: (Timestamp, Timestamp)) -> Bill {
    let it = Billable {
        tariff,
        currency: Currency::parse("EUR").unwrap(),
        time_zone: "UTC",
        calendars: &BTreeMap::new(),
        month: Month::of(call.at, "UTC").unwrap(),
        counts,
        contract: (Timestamp(0), Timestamp(i64::MAX)),
        closing: false,
        usage: std::slice::from_ref(call),
        kept: &[],
        spent_micros: 0,
    };
    bill(&it).unwrap()
}

#[test]
#[ignore = "needs the outside data"]
fn published_calls_cost_what_exact_arithmetic_says() {
    let folder = data::path("tariff-rating");
    let mut differences = Vec::new();
    for case in rows(&folder.join("cases.csv")).into_iter().skip(1) {
        let [name, plan, category, tenant, subject, _, dialled, start, end, again, cost, _, parts, plain] =
            <[String; 14]>::try_from(case[..14].to_vec()).unwrap();
        let plans = Plans::read(&folder.join("plans").join(&plan));
        let from = if start == "now" { instant("2026-03-02T12:00:00Z") } else { instant(&start) };
        let to = end.strip_prefix('+').map_or_else(|| instant(&end), |usage| from + span(usage));
        let call = Usage {
            name: name.clone(),
            // A call that lasts for no time was never connected.
            kind: UsageKind::Contact { served: from < to },
            at: from,
            queue_id: None,
            wrap_up_code: String::new(),
            spans: vec![WorkSpan::new(Activity::Talk, from, to)],
            sliced: true,
            language: String::new(),
        };
        let profiles = plans.profiles(&tenant, &category, &subject);
        let ends = profiles.iter().skip(1).map(|(at, _)| *at).chain([Timestamp(i64::MAX)]);
        let bills: Vec<Bill> = profiles
            .iter()
            .zip(ends)
            .filter(|((active, _), end)| *active < to.max(from + Millis(1)) && from < *end)
            .map(|((active, plan), end)| {
                let tariff = tariff(&plans.timed(plan, &dialled), from.max(*active), again == "0");
                charge(&tariff, &call, (*active, end))
            })
            .collect();
        let lines = bills.iter().flat_map(|it| &it.lines);
        let sum = lines.fold(Exact::ZERO, |sum, it| sum.checked_add(it.exact).unwrap());
        if cost == "-1" {
            assert!(bills.is_empty(), "{name} has no plan");
            continue;
        }
        if !plain.is_empty() {
            assert_eq!(sum, Exact::from_money(euros(&plain)), "{name}");
        }
        let of_time = bills.iter().flat_map(|it| &it.charges).filter(|(price, _)| *price != "connect");
        let counted: usize = of_time.flat_map(|(_, it)| it).map(|it| it.portions.len()).sum();
        let same_cost = cost.is_empty() || sum == Exact::from_money(euros(&cost));
        if !same_cost || (!parts.is_empty() && parts != counted.to_string()) {
            differences.push(name);
        }
    }
    let explained: Vec<&str> = DIFFERENCES.iter().map(|(name, _)| *name).collect();
    assert_eq!(differences, explained);
}
