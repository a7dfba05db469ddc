//! The settled attempts of a period, added up or written to a file. An attempt belongs to the time of its permit.

use std::collections::BTreeMap;
use std::path::Path;

use futures::stream::BoxStream;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use tokio::runtime::Handle;
use tonic::Status;
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_rules::compliance::{ComplianceTally, local_times};
use trunkline_dialler_rules::machines::{MachineRecord, MachineTally};
use trunkline_dialler_rules::{AttemptRecord, Settlement};
use trunkline_exports::{Column, Kind, Table, Value};
use trunkline_model::facts::campaigns::{AttemptOutcome, Campaign};
use trunkline_model::vocabulary::{CampaignId, Millis, Timestamp};

use super::Counts;
use crate::api::invalid;
use crate::lists::download::{Download, FilePart, FileWording};
use crate::lists::{READ_COUNT, zone_of};
use crate::port::Port;

const QUARTER: Millis = Millis::from_secs(900);
/// 366 days, and room for changes of the clocks.
const PERIOD_MAX: Millis = Millis::from_secs(366 * 86_400 + 7_200);

const COLUMNS: [Column; 30] = [
    Column::new("permitted_at", Kind::Time),
    Column::new("attempt_id", Kind::Text),
    Column::new("lead_id", Kind::Text),
    Column::new("list_id", Kind::Text),
    Column::new("list_line", Kind::Whole),
    Column::new("number", Kind::Text),
    Column::new("mode", Kind::Text),
    Column::new("cause", Kind::Text),
    Column::new("attempt_number", Kind::Whole),
    Column::new("outcome", Kind::Text),
    Column::new("sip_status", Kind::Whole),
    Column::new("ring", Kind::Duration),
    Column::new("talk", Kind::Duration),
    Column::new("wrap_up_code", Kind::Text),
    Column::new("contact_id", Kind::Text),
    Column::new("local_times", Kind::Text),
    Column::new("rule_sets", Kind::Text),
    Column::new("directory_revision", Kind::Whole),
    Column::new("consent_at", Kind::Time),
    Column::new("registry_dated_at", Kind::Time),
    Column::new("budget_connected", Kind::Whole),
    Column::new("budget_abandoned", Kind::Whole),
    Column::new("budget_uncovered", Kind::Whole),
    Column::new("time_zones", Kind::Text),
    Column::new("zone_sources", Kind::Text),
    Column::new("delivery", Kind::Text),
    Column::new("delivery_reason", Kind::Text),
    Column::new("caller_id", Kind::Text),
    Column::new("answered_by", Kind::Text),
    Column::new("machine_message", Kind::Text),
];

/// The attempts of one campaign in one period. Its methods block.
pub(super) struct Attempts {
    port: Port,
    campaign_id: CampaignId,
    period: String,
    zone: TimeZone,
    bounds: (Timestamp, Timestamp),
}

impl Attempts {
    /// `present` formats the present as the period that an empty one stands for.
    pub fn of(port: Port, campaign: &Campaign, period: &str, present: &str) -> Result<Self, Status> {
        let zone = zone_of(&port, campaign);
        let now = port.context().platform.clock.now();
        let period = if period.is_empty() {
            date_of(now, &zone).strftime(present).to_string()
        } else {
            period.to_owned()
        };
        let bounds = bounds(&period, &zone).ok_or_else(|| {
            invalid(
                "MALFORMED_PERIOD",
                "expected 2027-03, 2027-03-15, or two of these with `..` between, at most 366 days apart",
            )
        })?;
        Ok(Self { port, campaign_id: campaign.campaign_id.clone(), period, zone, bounds })
    }

    fn each(
        &self,
        mut take: impl FnMut(&AttemptRecord, &Settlement, MachineRecord) -> Result<(), Status>,
    ) -> Result<(), Status> {
        let ((from, to), mut last) = (self.bounds, None);
        loop {
            let mut page: Vec<_> = self.port.read(|index| {
                let attempts = index.attempts(&self.campaign_id, from, to, last.as_ref(), READ_COUNT);
                attempts.into_iter().map(|it| (index.machine(&it.attempt_id), it)).collect()
            })?;
            for (machine, attempt) in &page {
                if let Some(settlement) =
                    attempt.settlement.as_ref().filter(|it| it.outcome != AttemptOutcome::NotPlaced)
                {
                    take(attempt, settlement, *machine)?;
                }
            }
            last = page.pop().map(|it| it.1);
            if last.is_none() {
                return Ok(());
            }
        }
    }

    pub fn by_quarter(&self) -> Result<pb::GetCampaignDayResponse, Status> {
        let (mut outcomes, mut quarters) = (Counts::default(), BTreeMap::new());
        let mut machines = MachineTally::default();
        self.each(|attempt, settlement @ Settlement { outcome, talk_ms, .. }, machine| {
            machines.add(machine, settlement);
            outcomes.add(outcome.as_str(), 1);
            let from_ms = attempt.permitted_at.floor_to(QUARTER).0;
            let quarter =
                quarters.entry(from_ms).or_insert(pb::CampaignInterval { from_ms, ..Default::default() });
            quarter.attempt_count += 1;
            quarter.connected_count += u64::from(*outcome == AttemptOutcome::Connected);
            quarter.abandoned_count += u64::from(*outcome == AttemptOutcome::Abandoned);
            quarter.talk_ms += talk_ms.0;
            Ok(())
        })?;
        Ok(pb::GetCampaignDayResponse {
            outcomes: outcomes.listed(),
            machines: Some(machine_figures(&machines)),
            intervals: quarters.into_values().collect(),
        })
    }

    pub fn compliance(&self) -> Result<pb::GetComplianceReportResponse, Status> {
        let [mut outcomes, mut rule_sets, mut results] = <[Counts; 3]>::default();
        let (mut total, mut days) = (ComplianceTally::default(), BTreeMap::<Date, ComplianceTally>::new());
        let mut machines = MachineTally::default();
        self.each(|attempt, settlement, machine| {
            machines.add(machine, settlement);
            let AttemptRecord { permitted_at, evidence, .. } = attempt;
            for tally in [&mut total, days.entry(date_of(*permitted_at, &self.zone)).or_default()] {
                tally.add(*permitted_at, evidence, settlement);
            }
            outcomes.add(settlement.outcome.as_str(), 1);
            evidence.rule_sets.iter().for_each(|it| rule_sets.add(it, 1));
            if !settlement.wrap_up_code.is_empty() {
                let before = self
                    .port
                    .read(|index| index.lead(&attempt.lead_id).map(|it| it.state_at(*permitted_at)))?;
                let first = before.is_none_or(|it| !it.codes.contains(&settlement.wrap_up_code));
                results.add(&settlement.wrap_up_code, first.into());
            }
            Ok(())
        })?;
        let linked =
            self.port.read(|index| index.linked_results(&self.campaign_id, self.bounds.0, self.bounds.1))?;
        linked.iter().for_each(|code| results.add(code, 1));
        Ok(pb::GetComplianceReportResponse {
            period: self.period.clone(),
            time_zone: self.zone.iana_name().unwrap_or("UTC").to_owned(),
            total: Some(figures(self.period.clone(), &total)),
            days: days.into_iter().map(|(date, tally)| figures(date.to_string(), &tally)).collect(),
            rule_sets: rule_sets.listed(),
            outcomes: outcomes.listed(),
            machines: Some(machine_figures(&machines)),
            results: results.listed(),
            zones: total
                .zones
                .into_iter()
                .map(|((time_zone, source), it)| pb::ZoneFigures {
                    time_zone,
                    source,
                    attempt_count: it.attempt_count,
                    earliest_local_time: it.earliest_time,
                    latest_local_time: it.latest_time,
                })
                .collect(),
        })
    }

    pub fn download(
        self,
        path: &Path,
        campaign_title: &str,
        format: &str,
        wording: FileWording,
    ) -> Result<BoxStream<'static, Result<FilePart, Status>>, Status> {
        let table = Table { name: "attempts", columns: COLUMNS.to_vec(), time_zone: self.zone.clone() };
        let (layout, runtime) = (wording.layout(table), Handle::current());
        let campaign = wording.either(self.campaign_id.as_str(), campaign_title);
        let name = format!("{campaign}-{}-{}", layout.table.name.to_lowercase(), self.period);
        Download::start(path, (&name, format), layout, move |file| {
            let lists = self.port.read(|index| index.lists(&self.campaign_id))?;
            let titles: BTreeMap<_, _> =
                lists.iter().map(|it| (it.list_id.as_str(), it.title.as_str())).collect();
            self.each(|attempt, settlement, machine| {
                let AttemptRecord { attempt_id, lead_id, evidence, .. } = attempt;
                let (lead, notice, caller_id) = self.port.read(|index| {
                    (index.lead(lead_id), index.notice(attempt_id), index.caller_id(attempt_id))
                })?;
                let called =
                    lead.iter().flat_map(|it| &it.numbers).find(|it| it.digest == attempt.number_digest);
                let number = runtime.block_on(self.port.open(called.map_or("", |it| it.sealed.as_str())))?;
                let time = |at: Option<Timestamp>| Value::time(at.map_or(0, |it| it.0));
                let list_id = lead.as_ref().map_or("", |it| it.list_id.as_str());
                let zones = || local_times(evidence);
                let clock_times = zones().map(|it| it.0).collect::<Vec<_>>().join("; ");
                file.row(vec![
                    Value::time(attempt.permitted_at.0),
                    Value::text(attempt_id.as_str()),
                    Value::text(lead_id.as_str()),
                    Value::text(wording.either(list_id, titles.get(list_id).copied().unwrap_or_default())),
                    lead.as_ref().map_or(Value::Missing, |it| Value::count(it.line_number)),
                    Value::text(number),
                    Value::text(attempt.mode.as_str()),
                    Value::text(evidence.cause.as_str()),
                    Value::count(evidence.attempt_number.into()),
                    Value::text(settlement.outcome.as_str()),
                    if settlement.sip_status == 0 {
                        Value::Missing
                    } else {
                        Value::count(settlement.sip_status.into())
                    },
                    Value::Duration(settlement.ring_ms.0),
                    Value::Duration(settlement.talk_ms.0),
                    Value::text(wording.name(&settlement.wrap_up_code)),
                    attempt
                        .node_id
                        .as_ref()
                        .map_or(Value::Missing, |_| Value::text(attempt_id.contact_id().as_str())),
                    Value::text(wording.either(&evidence.local_times.join(" "), &clock_times)),
                    wording.joined(evidence.rule_sets.iter().map(|it| wording.name(it))),
                    Value::count(evidence.directory_revision),
                    time(evidence.consent_at),
                    time(evidence.registry_dated_at),
                    Value::count(evidence.connected_count),
                    Value::count(evidence.abandoned_count),
                    Value::count(evidence.uncovered_count),
                    wording.joined(zones().map(|it| it.1)),
                    wording.joined(zones().map(|it| wording.word("zone_sources", it.2).unwrap_or(it.2))),
                    Value::text(notice.as_ref().map_or("", |it| it.status.as_str())),
                    Value::text(notice.map(|it| it.reason).unwrap_or_default()),
                    Value::text(caller_id),
                    Value::text(machine.answered_by.map_or("", |it| it.as_str())),
                    Value::text(
                        machine
                            .message_left(settlement)
                            .map_or("", |left| if left { "left" } else { "missed" }),
                    ),
                ])
            })
        })
    }
}

fn figures(period: String, tally: &ComplianceTally) -> pb::ComplianceFigures {
    let (abandoned_basis_points, ofcom_basis_points) =
        (tally.abandoned_basis_points(), tally.ofcom_basis_points());
    let earliest_local_time =
        tally.zones.values().map(|it| &it.earliest_time).min().cloned().unwrap_or_default();
    let latest_local_time = tally.zones.values().map(|it| &it.latest_time).max().cloned().unwrap_or_default();
    pb::ComplianceFigures {
        period,
        attempt_count: tally.attempt_count,
        connected_count: tally.connected_count,
        abandoned_count: tally.abandoned_count,
        machine_count: tally.machine_count,
        abandoned_basis_points,
        ofcom_basis_points,
        limit_basis_points: tally.limit_basis_points.unwrap_or_default(),
        earliest_local_time,
        latest_local_time,
        unanswered_ring_ms_min: tally.unanswered_ring_ms_min.map_or(0, |it| it.0),
        consent_count: tally.consent_count,
        registry_age_day_count_max: tally.registry_age_day_count_max,
    }
}

fn machine_figures(tally: &MachineTally) -> pb::MachineFigures {
    let (agreed_count, hint_count) = tally.agreement();
    let verdicts = tally.verdicts.iter().map(|(answered_by, it)| pb::VerdictFigures {
        answered_by: answered_by.as_str().to_owned(),
        call_count: it.call_count,
        person_count: it.person_count,
        machine_count: it.machine_count,
    });
    pb::MachineFigures {
        verdicts: verdicts.collect(),
        hint_count,
        agreed_count,
        message_left_count: tally.message_left_count,
        message_missed_count: tally.message_missed_count,
    }
}

fn date_of(at: Timestamp, zone: &TimeZone) -> Date {
    zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap_or_default()).date()
}

/// The start and the end of a month, a day, or a range of them.
fn bounds(period: &str, zone: &TimeZone) -> Option<(Timestamp, Timestamp)> {
    let days = |text: &str| match text.len() {
        7 => format!("{text}-01").parse().ok().map(|first: Date| (first, first.last_of_month())),
        _ => text.parse().ok().map(|day: Date| (day, day)),
    };
    let start =
        |date: Date| Some(Timestamp(date.to_zoned_datetime(zone.clone()).ok()?.timestamp().as_millisecond()));
    let (first, last) = period.split_once("..").unwrap_or((period, period));
    let (from, to) = (start(days(first)?.0)?, start(days(last)?.1.tomorrow().ok()?)?);
    (from < to && to.since(from) <= PERIOD_MAX).then_some((from, to))
}

#[cfg(test)]
mod tests {
    use trunkline_dialler_rules::ZoneSource;
    use trunkline_exports::{LANGUAGES, codes};
    use trunkline_model::facts::campaigns::{AttemptCause, DialMode};
    use trunkline_model::facts::{
        AnsweredBy, DeliveryStatus, EXPIRED_REASON, HELD_REASON, OPTED_OUT_REASON, REVOKED_REASON,
    };

    use super::*;

    #[test]
    fn every_column_and_code_has_a_text_in_every_language() {
        let sources =
            codes!(ZoneSource: Column Unrecorded Region NumberZones Prefix RuleSet Country Campaign);
        let codes = [
            ("mode", codes!(DialMode)),
            ("cause", codes!(AttemptCause)),
            ("outcome", codes!(AttemptOutcome)),
            ("zone_sources", sources),
            ("delivery", codes!(DeliveryStatus: Queued Sending Unconfirmed Sent Failed Delivered Read)),
            ("delivery_reason", vec![EXPIRED_REASON, HELD_REASON, OPTED_OUT_REASON, REVOKED_REASON]),
            ("answered_by", codes!(AnsweredBy: Person Machine Unknown)),
            ("machine_message", vec!["left", "missed"]),
        ];
        let verbatim = "list_id number wrap_up_code contact_id local_times rule_sets time_zones caller_id";
        for language in LANGUAGES {
            let table = Table { name: "attempts", columns: COLUMNS.to_vec(), time_zone: TimeZone::UTC };
            let layout = FileWording::new(language, "xlsx").unwrap().layout(table);
            assert_eq!(layout.gaps(&codes, verbatim), [""; 0], "{language}");
        }
    }

    #[test]
    fn a_period_has_the_hours_of_its_zone() {
        let london = TimeZone::get("Europe/London").unwrap();
        let hours = |period: &str| bounds(period, &london).map(|(from, to)| to.since(from).0 / 3_600_000);
        let periods = [
            "2027-03-28",
            "2027-03",
            "2027-01..2027-12",
            "2027-03-02..2027-03-01",
            "2027-01..2028-01",
            "March",
        ];
        assert_eq!(periods.map(hours), [Some(23), Some(743), Some(8_760), None, None, None]);
    }
}
