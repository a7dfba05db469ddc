//! Sample calls for the weeks before the demo starts, as CDRs that `trunkline import` reads.
//!
//! Each day is a simulated queue with random arrivals, so waits, abandons and agents' time fit each other. Of several tries,
//! the day keeps the one that is closest to the service level that the story needs.

use std::fmt::Write as _;

use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_rig::Failure;

use crate::past::PUBLISHED_AFTER;
use crate::plan::Rng;
use crate::tariffs::ZONE;

/// The history has at least this many days, and the whole last month.
const DAY_COUNT_MIN: i64 = 42;
const OPENS: i64 = 7;
/// Calls of each opening hour, in percent of the busiest hour.
const PROFILE: [i64; 15] = [35, 65, 90, 100, 100, 85, 80, 85, 85, 80, 70, 60, 45, 35, 25];
/// The late shift takes over at this hour.
const LATE_SHIFT: i64 = 15;
/// On the bad day, agents are missing until this hour.
const LATE_START_UNTIL: i64 = 10;
/// They were missing on this day of the last month too, so that it misses the daily term.
const LAST_MONTH_BAD_DAY: i8 = 12;
/// Simulations of a day to choose from.
const TRY_COUNT: usize = 24;
/// The threshold of the service level, in seconds.
const THRESHOLD: i64 = 20;
const HOUR: i64 = 3_600;

#[derive(Debug)]
pub struct Client {
    pub company: &'static str,
    /// Its queues; a queue that is listed twice gets twice the calls.
    pub queues: &'static [&'static str],
    /// Its wrap-up codes, likewise.
    pub results: &'static [&'static str],
    /// Calls in the busiest hour of a weekday.
    peak: i64,
    /// The service level of an ordinary day in the last month and in other months, in permille.
    levels: [i64; 2],
    /// The agents of the early and of the late shift.
    agents: [&'static [&'static str]; 2],
}

impl Client {
    /// The given names of the agents of both shifts.
    pub fn agent_names(&self) -> Vec<&'static str> {
        self.agents.concat()
    }
}

/// The companies of `deploy/demo/operator.yaml`. Aurora misses its 80 % in the last month, so that its invoice has a credit.
pub const CLIENTS: [Client; 3] = [
    Client {
        company: "cmp_aurora",
        queues: &["que_aurora-bookings", "que_aurora-bookings", "que_aurora-changes"],
        results: &["booked", "booked", "changed", "question", "question"],
        peak: 30,
        levels: [780, 845],
        agents: [
            &["Ida", "Jonas", "Katrin", "Luca", "Mila", "Noah"],
            &["Olga", "Paul", "Rosa", "Samir", "Tilda"],
        ],
    },
    Client {
        company: "cmp_borealis",
        queues: &["que_borealis-claims"],
        results: &[""],
        peak: 4,
        levels: [930, 930],
        agents: [&["Ulla", "Viktor"], &["Wanda", "Xaver"]],
    },
    Client {
        company: "cmp_cygnus",
        queues: &["que_cygnus-support"],
        results: &[""],
        peak: 4,
        levels: [990, 990],
        agents: [&["Yara", "Zeno"], &["Alma", "Bruno"]],
    },
];

#[derive(Debug, Clone)]
pub struct Weeks {
    pub first: Date,
    /// The day on which Aurora's agents started late.
    pub bad_day: Date,
    last_month_end: Date,
    today: Date,
    /// Unix time in seconds. Calls that end later are left out.
    now: i64,
    zone: TimeZone,
}

/// One call. Times are in seconds.
#[derive(Debug, Clone, Copy)]
struct Call {
    /// Unix time at which it was queued.
    at: i64,
    wait: i64,
    /// `None` when the caller abandoned.
    agent: Option<&'static str>,
    ring: i64,
    talk: i64,
    hold: i64,
    wrap_up: i64,
}

impl Call {
    fn ends(&self) -> i64 {
        self.at + self.wait + self.talk + self.hold + self.wrap_up
    }
}

impl Weeks {
    /// The weeks up to an instant.
    ///
    /// # Errors
    /// When the instant is out of range.
    pub fn until(now_ms: i64) -> Result<Self, Failure> {
        let zone = TimeZone::get(ZONE).map_err(Failure::new)?;
        let now = jiff::Timestamp::from_millisecond(now_ms).map_err(Failure::new)?;
        let today = zone.to_datetime(now).date();
        let last_month_end = today.first_of_month().saturating_sub(1.day());
        let first = last_month_end.first_of_month().min(today.saturating_sub(DAY_COUNT_MIN.days()));
        // The overview shows the running month, so the bad day is in it unless the month began today.
        let bad_day = today.saturating_sub(i64::from(today.day() - 1).clamp(1, 3).days());
        Ok(Self { first, bad_day, last_month_end, today, now: now.as_second(), zone })
    }

    /// The last month, `YYYY-MM`.
    pub fn last_month(&self) -> String {
        self.last_month_end.strftime("%Y-%m").to_string()
    }

    /// How long it is until reporting may publish the last month, whose invoices need its figures.
    ///
    /// # Errors
    /// When the day is out of range.
    pub fn until_published(&self) -> Result<std::time::Duration, Failure> {
        let month_began =
            self.today.first_of_month().to_zoned_datetime(self.zone.clone()).map_err(Failure::new)?;
        let secs = month_began.timestamp().as_second() + PUBLISHED_AFTER - self.now;
        Ok(std::time::Duration::from_secs(secs.max(0).unsigned_abs()))
    }

    /// A client's calls as CSV, and their number.
    ///
    /// # Errors
    /// When a day is out of range.
    pub fn csv(&self, client: &Client, seed: u64) -> Result<(String, usize), Failure> {
        let mut csv =
            "call_id,start,queue,agent,wait,ring,talk,hold,wrap_up,outcome,result,caller\n".to_owned();
        let mut count = 0;
        for day in self.first.series(1.day()).take_while(|day| *day <= self.today) {
            let mut chance = chance_of(client, day, seed);
            let calls = self.calls(client, day, &mut chance)?;
            for (nth, Call { at, wait, agent, ring, talk, hold, wrap_up }) in calls.iter().enumerate() {
                let start = jiff::Timestamp::from_second(*at).map_err(Failure::new)?;
                let (queue, result) = (pick(client.queues, &mut chance), pick(client.results, &mut chance));
                let served = match agent {
                    Some(agent) => format!("{agent},{wait},{ring},{talk},{hold},{wrap_up},answered,{result}"),
                    None => format!(",{wait},,,,,abandoned,"),
                };
                // A range that the Bundesnetzagentur reserves for fiction.
                let caller = format!("+496990009{:03}", chance.below(1_000));
                writeln!(csv, "{day}-{nth},{start},{queue},{served},{caller}").map_err(Failure::new)?;
            }
            count += calls.len();
        }
        Ok((csv, count))
    }

    fn calls(&self, client: &Client, day: Date, chance: &mut Rng) -> Result<Vec<Call>, Failure> {
        let opens =
            day.at(OPENS as i8, 0, 0, 0).to_zoned_datetime(self.zone.clone()).map_err(Failure::new)?;
        let weekend = day.weekday().to_monday_zero_offset() >= 5;
        let peak = if weekend { client.peak * 2 / 3 } else { client.peak };
        let in_last_month = day.last_of_month() == self.last_month_end;
        let bad = day == self.bad_day || (in_last_month && day.day() == LAST_MONTH_BAD_DAY);
        let late_start = bad && client.company == CLIENTS[0].company;
        let level = if late_start { 660 } else { client.levels[usize::from(!in_last_month)] };
        let level = level + between(-20, 20, chance);
        let tries = (0..TRY_COUNT).map(|nth| {
            let plan = DayPlan { opens: opens.timestamp().as_second(), peak, spare: nth as i64, late_start };
            plan.simulate(client, chance)
        });
        let mut calls = tries.min_by_key(|it| (service_level(it) - level).abs()).unwrap_or_default();
        calls.retain(|call| call.ends() < self.now);
        Ok(calls)
    }
}

/// The random numbers of a client's day. They follow from its day of the month and of the week alone, so last month's calls do not depend
/// on the day on which the demo starts, and a test can try every kind of month.
fn chance_of(client: &Client, day: Date, seed: u64) -> Rng {
    let calendar = [day.day(), day.weekday().to_monday_zero_offset()].map(i8::unsigned_abs);
    Rng(client.company.bytes().chain(calendar).fold(seed, |sum, it| sum.rotate_left(7) ^ u64::from(it)))
}

/// The load and the staffing of one simulated day.
struct DayPlan {
    /// Unix time in seconds.
    opens: i64,
    /// Calls in the busiest hour.
    peak: i64,
    /// Agents above the least that the load needs, in 24ths.
    spare: i64,
    late_start: bool,
}

impl DayPlan {
    /// Serves callers in the order of their arrival.
    fn simulate(&self, client: &Client, chance: &mut Rng) -> Vec<Call> {
        let mut free_at = client.agents.map(|shift| vec![0; shift.len()]);
        let mut calls = Vec::new();
        for (hour, percent) in (OPENS..).zip(PROFILE) {
            let shift = usize::from(hour >= LATE_SHIFT);
            // A call takes an agent for about 5 minutes, so 12 calls an hour are one Erlang.
            let staff = match self.late_start && hour < LATE_START_UNTIL {
                true => 1,
                false => (self.peak * percent * 2 / 100 + 36 + self.spare) / 24,
            };
            let staff = usize::try_from(staff).unwrap_or(1).min(client.agents[shift].len());
            let from = self.opens + (hour - OPENS) * HOUR;
            let count =
                (self.peak * percent * between(80, 120, chance) + chance.below(10_000) as i64) / 10_000;
            let mut arrivals: Vec<i64> = (0..count).map(|_| from + between(0, HOUR - 1, chance)).collect();
            arrivals.sort_unstable();
            for at in arrivals {
                let at_work = free_at[shift].iter_mut().zip(client.agents[shift]).take(staff);
                let Some((free_at, agent)) = at_work.min_by_key(|(free_at, _)| **free_at) else { continue };
                let (queued, patience) = ((*free_at - at).max(0), between(3, 700, chance));
                if queued > patience {
                    calls.push(Call {
                        at,
                        wait: patience,
                        agent: None,
                        ring: 0,
                        talk: 0,
                        hold: 0,
                        wrap_up: 0,
                    });
                    continue;
                }
                let ring = between(2, 6, chance);
                let talk = between(20, 220, chance) + between(10, 240, chance);
                let hold = if chance.below(5) == 0 { between(10, 70, chance) } else { 0 };
                let wrap_up = between(10, 45, chance);
                let call = Call { at, wait: queued + ring, agent: Some(*agent), ring, talk, hold, wrap_up };
                *free_at = call.ends();
                calls.push(call);
            }
        }
        calls
    }
}

/// In permille of all calls.
fn service_level(calls: &[Call]) -> i64 {
    let in_time = calls.iter().filter(|it| it.agent.is_some() && it.wait <= THRESHOLD).count();
    (in_time * 1_000 / calls.len().max(1)) as i64
}

fn between(least: i64, most: i64, chance: &mut Rng) -> i64 {
    least + chance.below((most - least + 1).unsigned_abs()) as i64
}

fn pick<'a>(choices: &[&'a str], chance: &mut Rng) -> &'a str {
    choices[chance.below(choices.len() as u64) as usize]
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;

    fn weeks(now: &str) -> Weeks {
        Weeks::until(now.parse::<jiff::Timestamp>().unwrap().as_millisecond()).unwrap()
    }

    /// Aurora's calls on each day from `first` to `last`, with the demo's default seed.
    fn days(weeks: &Weeks, first: Date, last: Date) -> Vec<Vec<Call>> {
        let calls = |day| weeks.calls(&CLIENTS[0], day, &mut chance_of(&CLIENTS[0], day, 7)).unwrap();
        first.series(1.day()).take_while(|day| *day <= last).map(calls).collect()
    }

    #[test]
    fn last_month_has_the_same_calls_whenever_the_demo_starts_after_the_first() {
        let december = |now: &str| {
            let (csv, _) = weeks(now).csv(&CLIENTS[0], 7).unwrap();
            csv.lines().filter(|it| it.starts_with("2026-12")).map(str::to_owned).collect::<Vec<_>>()
        };
        let early = december("2027-01-02T13:00:00Z");
        assert!(early.len() > 5_000 && early == december("2027-01-12T13:00:00Z"));
    }

    /// The browser tests of reports and invoices rely on these.
    #[test]
    fn in_every_kind_of_last_month_aurora_misses_its_terms() {
        let mut kinds = BTreeSet::new();
        for first in Date::constant(2027, 1, 1).series(1.month()).take(28 * 12) {
            if !kinds.insert((first.days_in_month(), first.weekday().to_monday_zero_offset())) {
                continue;
            }
            let (last, next) = (first.last_of_month(), first + 1.month());
            let mut days = days(&weeks(&format!("{}T13:00:00Z", next + 4.days())), first, last);
            let check = |days: &[Vec<Call>]| {
                let too_slow = |calls: &Vec<Call>| {
                    let waits = calls.iter().filter(|it| it.agent.is_some()).map(|it| it.wait);
                    waits.clone().sum::<i64>() > 31 * waits.count() as i64
                };
                let month = days.concat();
                let found = [
                    service_level(&month) < 795,
                    month.iter().any(|it| it.agent.is_none() && it.wait < 5),
                    days.iter().any(too_slow),
                    days.iter().all(|calls| calls.iter().any(|it| it.agent.is_none())),
                ];
                assert_eq!(found, [true; 4], "level, a short abandon, a slow day, abandons daily: {first}");
            };
            check(&days);
            // On the first of a month, the bad day is the last of the month before.
            days.pop();
            days.extend(self::days(&weeks(&format!("{next}T13:00:00Z")), last, last));
            check(&days);
        }
        assert_eq!(kinds.len(), 4 * 7);
    }

    #[test]
    fn the_history_has_six_weeks_the_whole_last_month_and_a_bad_day_in_the_running_one() {
        for (now, expected) in [
            ("2026-12-25T13:00:00Z", ["2026-11-01", "2026-12-22", "2026-11"]),
            ("2027-03-02T13:00:00Z", ["2027-01-19", "2027-03-01", "2027-02"]),
            ("2026-12-31T23:30:00Z", ["2026-11-20", "2026-12-31", "2026-12"]),
        ] {
            let it = weeks(now);
            assert_eq!([it.first.to_string(), it.bad_day.to_string(), it.last_month()], expected, "{now}");
        }
    }

    #[test]
    fn only_the_first_quarter_of_an_hour_of_a_month_waits_for_the_last_one() {
        for (now, secs) in
            [("2026-12-31T23:05:00Z", 600), ("2026-12-31T23:15:00Z", 0), ("2026-12-31T22:59:00Z", 0)]
        {
            assert_eq!(weeks(now).until_published().unwrap().as_secs(), secs, "{now}");
        }
    }

    #[test]
    fn aurora_misses_the_last_month_and_the_bad_day_and_no_agent_has_two_calls() {
        let it = weeks("2026-12-25T13:00:00Z");
        let calls = days(&it, it.first, it.today).concat();
        let level = |wanted: &dyn Fn(Date) -> bool| {
            let day =
                |call: &Call| it.zone.to_datetime(jiff::Timestamp::from_second(call.at).unwrap()).date();
            service_level(&calls.iter().copied().filter(|call| wanted(day(call))).collect::<Vec<_>>())
        };
        let levels = [
            level(&|day| day.month() == 11),
            level(&|day| day.month() == 12),
            level(&|day| day == it.bad_day),
        ];
        assert!(levels[0] < 795 && levels[1] > 815 && levels[2] < 720, "{levels:?}");
        let mut free_at = BTreeMap::new();
        for call in calls.iter().filter(|call| call.agent.is_some()) {
            let before = free_at.insert(call.agent, call.ends()).unwrap_or_default();
            assert!(before <= call.at + call.wait - call.ring && call.ends() < it.now, "{call:?}");
        }
    }
}
