//! Exports and schedules as they are kept on disk. Fields are added, never renamed: an older file stays readable.

use prost::Message;
use serde::{Deserialize, Serialize};
use trunkline_exports::{Attempts, Format, Frequency, Schedule};
use trunkline_model::vocabulary::Timestamp;
use trunkline_reporting_api::v1::ListContactsRequest;
use trunkline_reporting_rules::{Period, PeriodError, Step, StepSpan};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ExportTable {
    Contacts,
    Intervals,
    Timesheets,
    Terms,
    Answers,
    /// The columns of `Intervals`, with each contact counted once for the company.
    CompanyIntervals,
}

impl ExportTable {
    pub(super) const ALL: [ExportTable; 6] = [
        ExportTable::Contacts,
        ExportTable::Intervals,
        ExportTable::CompanyIntervals,
        ExportTable::Timesheets,
        ExportTable::Terms,
        ExportTable::Answers,
    ];

    /// Its word in requests and file names.
    pub(super) fn as_str(self) -> &'static str {
        match self {
            ExportTable::Contacts => "contacts",
            ExportTable::Intervals => "intervals",
            ExportTable::CompanyIntervals => "company_intervals",
            ExportTable::Timesheets => "timesheets",
            ExportTable::Terms => "terms",
            ExportTable::Answers => "answers",
        }
    }

    /// Whether its rows come from contacts. It then takes their filters, and an erasure deletes its files.
    pub(super) fn of_contacts(self) -> bool {
        matches!(self, ExportTable::Contacts | ExportTable::Answers)
    }
}

/// The requested content of a file, validated on creation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ExportRequest {
    pub(super) company_id: String,
    pub(super) what: ExportTable,
    /// As `Period::parse` reads it, never empty.
    pub(super) period: String,
    pub(super) time_zone: String,
    /// The name of a [`Format`].
    pub(super) format: String,
    /// Of headings and codes; empty for the stable column names.
    #[serde(default)]
    pub(super) language: String,
    /// An encoded `ListContactsRequest` with the company and both times set; empty for all rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) filter: Vec<u8>,
}

impl ExportRequest {
    /// # Errors
    /// When the stored filter is damaged.
    pub(super) fn filter(&self) -> Result<Option<ListContactsRequest>, prost::DecodeError> {
        (!self.filter.is_empty()).then(|| ListContactsRequest::decode(self.filter.as_slice())).transpose()
    }

    pub(super) fn format(&self) -> Format {
        Format::parse(&self.format).unwrap_or(Format::Csv)
    }

    /// The days of its period.
    ///
    /// # Errors
    /// When the period is invalid or has too many days.
    pub(super) fn days(&self) -> Result<Vec<StepSpan>, PeriodError> {
        Period::parse(&self.period, &self.time_zone, Timestamp(0))?.steps(Step::Day)
    }

    /// `aurora-contacts-2026-12.csv`
    pub(super) fn file_name(&self) -> String {
        let company = self.company_id.trim_start_matches("cmp_");
        let period = self.period.replace("..", "_to_");
        let filtered = if self.filter.is_empty() { "" } else { "-filtered" };
        format!("{company}-{}-{period}{filtered}.{}", self.what.as_str(), self.format().extension())
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ExportRecord {
    pub(super) export_id: String,
    #[serde(default)]
    pub(super) command_id: String,
    pub(super) order: ExportRequest,
    /// Days of its period.
    pub(super) day_count: u32,
    pub(super) created_at_ms: i64,
    pub(super) outcome: Outcome,
    /// Zero until there is an outcome.
    #[serde(default)]
    pub(super) finished_at_ms: i64,
    /// The time of the last erasure that its file reflects; zero for none.
    #[serde(default)]
    pub(super) erased_at_ms: i64,
    #[serde(default)]
    pub(super) schedule_id: Option<String>,
    #[serde(default)]
    pub(super) deliveries: Vec<Delivery>,
}

/// How the writing ended. A process that ends while it writes begins the file again at its next start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Outcome {
    None,
    Ready { row_count: u64, byte_count: u64 },
    Failed { reason: String },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Delivery {
    pub(super) to: Destination,
    #[serde(default)]
    pub(super) attempts: Attempts,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Destination {
    Mail(String),
    /// A name in the settings.
    Target(String),
}

impl ExportRecord {
    pub(super) fn ready(&self) -> bool {
        matches!(self.outcome, Outcome::Ready { .. })
    }

    pub(super) fn byte_count(&self) -> u64 {
        if let Outcome::Ready { byte_count, .. } = self.outcome { byte_count } else { 0 }
    }

    /// Whether it is final: written and delivered, or one of these failed permanently.
    pub(super) fn settled(&self) -> bool {
        match self.outcome {
            Outcome::None => false,
            Outcome::Ready { .. } => self.deliveries.iter().all(|it| it.attempts.next_at_ms().is_none()),
            Outcome::Failed { .. } => true,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ScheduleRecord {
    pub(super) schedule_id: String,
    #[serde(default)]
    pub(super) command_id: String,
    pub(super) company_id: String,
    pub(super) what: ExportTable,
    pub(super) every: String,
    /// Of the week or month; zero for a day.
    pub(super) on_day: u32,
    /// `06:00`
    pub(super) at: String,
    pub(super) time_zone: String,
    pub(super) format: String,
    /// Of headings and codes; empty for the stable column names.
    #[serde(default)]
    pub(super) language: String,
    #[serde(default)]
    pub(super) recipients: Vec<String>,
    #[serde(default)]
    pub(super) target: String,
    pub(super) next_at_ms: i64,
    pub(super) next_period: String,
}

impl ScheduleRecord {
    /// When it is due.
    pub(super) fn schedule(&self) -> Result<Schedule, String> {
        let day = |most: u32| {
            let day = self.on_day.max(1);
            i8::try_from(day).ok().filter(|_| day <= most).ok_or(format!("on_day: expected 1 to {most}"))
        };
        let every = match self.every.as_str() {
            "day" if self.on_day == 0 => Frequency::Day,
            "day" => return Err("on_day: an export of each day has none".to_owned()),
            "week" => {
                let weekday = jiff::civil::Weekday::from_monday_one_offset(day(7)?);
                Frequency::Week(weekday.map_err(|error| format!("on_day: {error}"))?)
            }
            "month" => Frequency::Month(day(31)?),
            _ => return Err("every: expected day, week or month".to_owned()),
        };
        let time = |text: &str| {
            let (hour, minute) = text.split_once(':')?;
            let number = |text: &str| (text.len() == 2).then(|| text.parse::<i8>().ok()).flatten();
            jiff::civil::Time::new(number(hour)?, number(minute)?, 0, 0).ok()
        };
        let at = time(&self.at).ok_or("at: expected a local time, as 06:00")?;
        let zone = jiff::tz::TimeZone::get(&self.time_zone)
            .map_err(|_| "time_zone: expected an IANA name, as in Europe/Berlin".to_owned())?;
        Ok(Schedule { every, at, zone })
    }

    /// The files of one scheduled run, each with its destinations. Parquet goes into folders and buckets partitioned by day, as
    /// query tools expect.
    pub(super) fn orders(&self) -> Vec<(ExportRequest, Vec<Destination>)> {
        let order = |period: &str| ExportRequest {
            company_id: self.company_id.clone(),
            what: self.what,
            period: period.to_owned(),
            time_zone: self.time_zone.clone(),
            format: self.format.clone(),
            language: self.language.clone(),
            filter: Vec::new(),
        };
        let mails = self.recipients.iter().cloned().map(Destination::Mail);
        let target = (!self.target.is_empty()).then(|| Destination::Target(self.target.clone()));
        let whole = order(&self.next_period);
        let days = whole.days().unwrap_or_default();
        if self.format != Format::Parquet.as_str() || target.is_none() || days.len() < 2 {
            return vec![(whole, mails.chain(target).collect())];
        }
        let by_day = days.iter().map(|day| (order(&day.label), target.iter().cloned().collect()));
        let mailed = (!self.recipients.is_empty()).then(|| (whole, mails.collect()));
        by_day.chain(mailed).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn schedule(format: Format, target: &str, recipients: &[&str]) -> ScheduleRecord {
        ScheduleRecord {
            schedule_id: "sch_a".to_owned(),
            command_id: String::new(),
            company_id: "cmp_aurora".to_owned(),
            what: ExportTable::Contacts,
            every: "month".to_owned(),
            on_day: 1,
            at: "06:00".to_owned(),
            time_zone: "Europe/Berlin".to_owned(),
            format: format.as_str().to_owned(),
            language: String::new(),
            recipients: recipients.iter().map(|it| (*it).to_owned()).collect(),
            target: target.to_owned(),
            next_at_ms: 0,
            next_period: "2026-11".to_owned(),
        }
    }

    #[test]
    fn parquet_goes_to_a_target_by_days_and_everything_else_as_one_file() {
        let files = |it: ScheduleRecord| {
            let orders = it.orders();
            orders
                .iter()
                .map(|(order, to)| format!("{} to {}", order.file_name(), to.len()))
                .collect::<Vec<_>>()
        };
        let mails = ["a@example.com", "b@example.com"];
        assert_eq!(files(schedule(Format::Csv, "lake", &mails)), ["aurora-contacts-2026-11.csv to 3"]);
        assert_eq!(files(schedule(Format::Parquet, "", &mails)), ["aurora-contacts-2026-11.parquet to 2"]);
        let files = files(schedule(Format::Parquet, "lake", &mails));
        assert_eq!(files.len(), 31);
        assert_eq!(files[0], "aurora-contacts-2026-11-01.parquet to 1");
        assert_eq!(files[30], "aurora-contacts-2026-11.parquet to 2");
    }

    #[test]
    fn a_schedule_that_is_never_due_is_refused_by_the_name_of_the_field() {
        let wrong = |change: fn(&mut ScheduleRecord)| {
            let mut it = schedule(Format::Csv, "", &[]);
            change(&mut it);
            it.schedule().err().unwrap_or_default()
        };
        assert_eq!(wrong(|it| it.on_day = 31), "");
        assert!(wrong(|it| it.on_day = 32).starts_with("on_day: "));
        assert!(wrong(|it| (it.every, it.on_day) = ("week".to_owned(), 8)).starts_with("on_day: "));
        assert!(wrong(|it| it.every = "day".to_owned()).starts_with("on_day: "));
        assert!(wrong(|it| it.every = "hour".to_owned()).starts_with("every: "));
        for at in ["", "6:00", "24:00", "06:60", "06:00:00", "-1:00"] {
            let mut it = schedule(Format::Csv, "", &[]);
            it.at = at.to_owned();
            assert!(it.schedule().is_err_and(|error| error.starts_with("at: ")), "{at}");
        }
        assert!(wrong(|it| it.time_zone = "Mars/Base".to_owned()).starts_with("time_zone: "));
    }
}
