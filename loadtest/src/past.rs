//! The month before the smoke run, as another product's calls in Asterisk's `queue_log`. They are imported into a separate
//! cluster, so that they do not mix with the run's; their invoices are issued there and recounted from the same calls.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde_json::Value;
use trunkline_rig::http::int;
use trunkline_rig::{Cluster, Failure, Shape, Trunkline, unix_ms, until};

use crate::checks::Check;
use crate::plan::Rng;
use crate::stage::{Options, say};
use crate::tariffs::{self, Piece, ZONE};

/// Reporting waits so many seconds for a month's late facts, and an invoice waits for its figures.
pub(crate) const PUBLISHED_AFTER: i64 = 15 * 60;
/// The time of a day's first call, in minutes after midnight.
const FIRST_MINUTE: i64 = 6 * 60 + 40;
/// Between two calls of a company. The longest wait and conversation fit in, so that no agent has two calls.
const STEP_MINUTES: i64 = 50;

/// The shifts begin at 06:30 and at 15:00; the second ends at 23:30.
const SHIFTS: [(i64, i64); 2] = [(6 * 60 + 30, 15 * 60), (15 * 60, 23 * 60 + 30)];

/// The companies, each with its queue in that month and the agents of both shifts.
const SWITCHBOARDS: [(&str, &str, [&str; 2]); 3] = [
    ("cmp_aurora", "bookings", ["ida", "jonas"]),
    ("cmp_borealis", "claims", ["karl", "lena"]),
    ("cmp_cygnus", "support", ["mara", "nils"]),
];

/// What Borealis' carrier charged that month, in millionths of a dollar, and the rate in billionths.
const CARRIER: (&str, i64, &str, i64) = ("412.00 USD", 412_000_000, "0.9137", 913_700_000);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PastCall {
    /// Unix time at which it came, in seconds.
    pub at: i64,
    /// How long the caller waited, in seconds.
    pub waited: i64,
    /// How long caller and agent talked, in seconds; 0 when the caller gave up.
    pub talked: i64,
}

#[derive(Debug, Clone)]
pub struct PastMonth {
    pub company: &'static str,
    queue: &'static str,
    agents: [&'static str; 2],
    /// In order.
    pub calls: Vec<PastCall>,
    /// Each agent's shifts, as Unix times in seconds.
    shifts: [Vec<(i64, i64)>; 2],
}

/// The last month that can be invoiced at an instant, `YYYY-MM`, with the calls of every company.
///
/// # Errors
/// When the instant is out of range.
pub fn before(now_ms: i64, seed: u64) -> Result<(String, Vec<PastMonth>), Failure> {
    let zone = TimeZone::get(ZONE).map_err(Failure::new)?;
    let published =
        jiff::Timestamp::from_millisecond(now_ms - PUBLISHED_AFTER * 1_000).map_err(Failure::new)?;
    let last = zone.to_datetime(published).date().first_of_month().yesterday().map_err(Failure::new)?;
    let mut chance = Rng(seed ^ 0x1a57);
    let mut months = Vec::new();
    for (company, queue, agents) in SWITCHBOARDS {
        let (mut calls, mut shifts) = (Vec::new(), [Vec::new(), Vec::new()]);
        let mut day = last.first_of_month();
        while day <= last {
            calls.extend(of_day(day, &zone, &mut chance)?);
            for (shifts, (from, to)) in shifts.iter_mut().zip(SHIFTS) {
                shifts.push((clock(day, &zone, from)?, clock(day, &zone, to)?));
            }
            day = day.tomorrow().map_err(Failure::new)?;
        }
        months.push(PastMonth { company, queue, agents, calls, shifts });
    }
    Ok((last.strftime("%Y-%m").to_string(), months))
}

/// The Unix time in seconds at `minute` minutes after midnight of a day.
fn clock(day: Date, zone: &TimeZone, minute: i64) -> Result<i64, Failure> {
    let time = |it: i64| i8::try_from(it).unwrap_or_default();
    let local = day.at(time(minute / 60), time(minute % 60), 0, 0).to_zoned_datetime(zone.clone());
    Ok(local.map_err(Failure::new)?.timestamp().as_second())
}

/// From the early morning to before midnight; half as many on weekends.
fn of_day(day: Date, zone: &TimeZone, chance: &mut Rng) -> Result<Vec<PastCall>, Failure> {
    let weekend = day.weekday().to_monday_zero_offset() >= 5;
    let mut calls = Vec::new();
    for nth in (0..20).step_by(if weekend { 2 } else { 1 }) {
        let mut below = |bound: u64| i64::try_from(chance.below(bound)).unwrap_or_default();
        let at = clock(day, zone, FIRST_MINUTE + nth * STEP_MINUTES)? + below(900);
        // Three of four are served in time, which is less than was agreed; one of 25 gives up.
        let waited = if below(4) < 3 { below(20) } else { 21 + below(70) };
        let talked = if below(25) == 0 { 0 } else { 40 + below(500) };
        calls.push(PastCall { at, waited: if talked == 0 { waited + 25 } else { waited }, talked });
    }
    Ok(calls)
}

impl PastMonth {
    /// Writes the log of the month into a folder.
    pub fn write(&self, folder: &Path) -> Result<PathBuf, Failure> {
        std::fs::create_dir_all(folder)?;
        let path = folder.join(format!("{}.queue_log", self.company.trim_start_matches("cmp_")));
        std::fs::write(&path, self.queue_log())?;
        Ok(path)
    }

    /// `time|call|queue|member|event|data…`, as Asterisk writes it.
    fn queue_log(&self) -> String {
        let mut lines = Vec::new();
        for (agent, shifts) in self.agents.iter().zip(&self.shifts) {
            for (from, to) in shifts {
                lines.push((*from, format!("NONE|{}|{agent}|ADDMEMBER|", self.queue)));
                lines.push((*to, format!("NONE|{}|{agent}|REMOVEMEMBER|", self.queue)));
            }
        }
        for (nth, call) in self.calls.iter().enumerate() {
            let &PastCall { at, waited, talked } = call;
            let agent = self.agents[self.shift_of(call)];
            let mut put = |at: i64, member: &str, rest: String| {
                lines.push((at, format!("{}.{nth}|{}|{member}|{rest}", call.at, self.queue)));
            };
            put(at, "NONE", "ENTERQUEUE||anonymous|1".to_owned());
            if talked == 0 {
                put(at + waited, "NONE", format!("ABANDON|1|1|{waited}"));
            } else {
                put(at + waited, agent, format!("CONNECT|{waited}|{at}.{nth}|{}", waited.min(2)));
                put(at + waited + talked, agent, format!("COMPLETECALLER|{waited}|{talked}|1"));
            }
        }
        lines.sort_by_key(|(at, _)| *at);
        let mut log = String::new();
        for (at, line) in lines {
            writeln!(log, "{at}|{line}").expect("a string takes all that is written");
        }
        log
    }

    fn shift_of(&self, call: &PastCall) -> usize {
        let [_, late] = &self.shifts;
        usize::from(late.iter().any(|(from, to)| (*from..*to).contains(&(call.at + call.waited))))
    }

    /// The conversations, in ms.
    fn talks(&self) -> Vec<Piece> {
        let talks = self.calls.iter().filter(|it| it.talked > 0);
        talks.map(|it| ((it.at + it.waited) * 1_000, it.talked * 1_000)).collect()
    }

    /// What the company owes by the demo's document.
    fn cost_micros(&self) -> Result<i64, Failure> {
        let talks = self.talks();
        let in_time = self.calls.iter().filter(|it| it.talked > 0 && it.waited <= 20).count() as i64;
        let charges = match self.company {
            "cmp_aurora" => tariffs::aurora(&talks, Some((in_time, self.calls.len() as i64)))?,
            "cmp_borealis" => {
                let (_, dollars, _, rate) = CARRIER;
                // Exact: two places of the amount and four of the rate.
                let euros = i128::from(dollars) * i128::from(rate) / 1_000_000_000;
                tariffs::borealis(&talks, &[], i64::try_from(euros).map_err(Failure::new)?)
            }
            _ => tariffs::cygnus(&[], talks.len() as i64),
        };
        Ok(charges.total_micros)
    }

    /// What its agents were paid: for their shifts, and for a last call that ran beyond the shift.
    fn pay_micros(&self) -> Result<i64, Failure> {
        let mut paid = Vec::new();
        for (place, shifts) in self.shifts.iter().enumerate() {
            let mine = || self.calls.iter().filter(|it| it.talked > 0 && self.shift_of(it) == place);
            for (from, to) in shifts {
                let began = |it: &&PastCall| (*from..*to).contains(&(it.at + it.waited));
                let last = mine().filter(began).map(|it| it.at + it.waited + it.talked).max();
                let to = last.unwrap_or(*to).max(*to);
                paid.push((from * 1_000, (to - from) * 1_000));
            }
        }
        tariffs::pay(&paid)
    }
}

/// An issued invoice, and what its calls should cost.
#[derive(Debug, Clone)]
pub struct PastInvoice {
    /// As `trunkline invoice --json` prints it.
    pub issued: Value,
    /// The final output of `trunkline margin`, as JSON.
    pub margin: Value,
    expected_micros: i64,
    paid_micros: i64,
}

/// Imports the last month, issues its invoices and writes their PDFs into `invoices` in the run's folder.
pub async fn invoices(options: &Options) -> Result<Vec<PastInvoice>, Failure> {
    let (month, months) = before(unix_ms(), options.seed)?;
    say(&format!("importing the calls of {month}"));
    let (dir, folder) = (options.dir.join("last-month"), options.dir.join("invoices"));
    std::fs::create_dir_all(&folder)?;
    let cluster = Cluster::make(&dir.join("data"), &options.program, Shape::ONE_PROCESS).await?.hold();
    cluster.up().await?;
    let trunkline = cluster.trunkline();
    let document = options.document.display().to_string();
    let apply = ["apply", "-f", &document, "--author", "demo"];
    until("the document of the last month", async || trunkline.demand(&apply).await).await?;
    cluster.down().await?;
    for it in &months {
        let log = it.write(&dir)?.display().to_string();
        trunkline.demand(&["import", &log, "--company", it.company]).await?;
    }
    cluster.up().await?;
    pass_on_carrier_bill(&trunkline, &month).await?;
    let mut invoices = Vec::new();
    for it in &months {
        issue(&trunkline, it.company, &month).await?;
        let issued = trunkline.demand(&["invoice", it.company, &month, "--json"]).await?;
        let out = folder.display().to_string();
        trunkline.demand(&["invoice", it.company, &month, "--pdf", "--out", &out]).await?;
        let margin = trunkline.demand(&["margin", it.company, &month, "--json"]).await?;
        let json = |text: &str| serde_json::from_str(text).map_err(Failure::new);
        invoices.push(PastInvoice {
            issued: json(&issued)?,
            margin: json(margin.lines().last().unwrap_or_default())?,
            expected_micros: it.cost_micros()?,
            paid_micros: it.pay_micros()?,
        });
    }
    cluster.down().await?;
    Ok(invoices)
}

/// Records what Borealis' carrier charged in a month, `YYYY-MM`.
pub(crate) async fn pass_on_carrier_bill(trunkline: &Trunkline, month: &str) -> Result<(), Failure> {
    let day = format!("{month}-28");
    let (amount, _, rate, _) = CARRIER;
    let add = ["costs", "add", "cmp_borealis", "--price", "carrier", "--what", "Toll-free numbers"];
    let add = [&add[..], &["--amount", amount, "--rate", rate, "--date", &day]].concat();
    until("the carrier's bill", async || trunkline.demand(&add).await).await.map(drop)
}

/// Issues a company's invoice of a past month, `YYYY-MM`.
pub(crate) async fn issue(trunkline: &Trunkline, company: &str, month: &str) -> Result<(), Failure> {
    // Service credits wait for the figures of the month.
    until("the figures of the last month", async || {
        let running = trunkline.demand(&["invoice", company, month, "--json"]).await?;
        match running.contains("no figures are published yet") {
            true => Err(Failure::new("reporting has not published them")),
            false => Ok(()),
        }
    })
    .await?;
    let issue = ["invoice", "issue", company, month];
    until("an invoice of the last month", async || trunkline.demand(&issue).await).await.map(drop)
}

/// The invoices before VAT, and what the agents cost, against the same calls counted here.
pub fn checks(invoices: &[PastInvoice]) -> Vec<Check> {
    let number = |it: &PastInvoice| it.issued["number"].as_str().unwrap_or_default().to_owned();
    let mut checks: Vec<Check> = invoices
        .iter()
        .map(|it| {
            let name = format!("invoice {} is what its call log comes to", number(it));
            Check::same(&name, it.expected_micros, int(&it.issued, "net_micros"))
        })
        .collect();
    // An hour without a call belongs to no company, and each answer has all of those.
    let idle = invoices.first().map_or(0, |it| int(&it.margin, "idle_cost_micros"));
    let cost = invoices.iter().map(|it| int(&it.margin, "cost_micros")).sum::<i64>() + idle;
    let paid: i64 = invoices.iter().map(|it| it.paid_micros).sum();
    let name = "the margins of the last month have all that its agents were paid";
    // What each hour costs is rounded down to a millionth, for each company.
    checks.push(Check::holds(name, paid, cost, (0..1_000).contains(&(paid - cost))));
    checks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_is_taken_once_its_figures_can_be_published() {
        for (now, expected) in [
            ("2026-12-31T22:59:00Z", "2026-11"),
            ("2026-12-31T23:05:00Z", "2026-11"),
            ("2026-12-31T23:15:00Z", "2026-12"),
        ] {
            let now_ms = now.parse::<jiff::Timestamp>().unwrap().as_millisecond();
            assert_eq!(before(now_ms, 7).unwrap().0, expected, "{now}");
        }
    }

    #[test]
    fn a_past_month_is_the_same_for_a_seed_and_no_agent_has_two_calls() {
        // 21 December 2026, in the evening.
        let now = 1_797_879_600_000;
        let (month, months) = before(now, 7).unwrap();
        assert_eq!(month, "2026-11");
        assert_eq!(months[0].queue_log(), before(now, 7).unwrap().1[0].queue_log());
        for it in &months {
            // 21 weekdays and 9 days of weekends.
            assert_eq!(it.calls.len(), 21 * 20 + 9 * 10);
            // 8.5 hours a shift, of which three and a half at night.
            assert!(it.pay_micros().unwrap() >= 30 * (17 * 15_500_000 + 13_562_500));
            assert!(
                it.calls.windows(2).all(|pair| pair[0].at + pair[0].waited + pair[0].talked < pair[1].at)
            );
        }
    }
}
