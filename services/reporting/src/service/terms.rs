//! A company's SLA terms with their measured results.

use tonic::Status;
use trunkline_model::vocabulary::{Millis, TermMetric, TermPeriod, Timestamp, Treatment};
use trunkline_reporting_api::v1::{self as api, ListTermsRequest, ListTermsResponse};
use trunkline_reporting_rules::{Period, TermMeter, TermState, TermValue, Verdict};

use super::ReportingApi;
use super::report::bad_period;

impl ReportingApi {
    pub(crate) fn terms(&self, request: &ListTermsRequest) -> Result<ListTermsResponse, Status> {
        let now = if request.at_ms == 0 { self.clock.now() } else { Timestamp(request.at_ms) };
        let (mut meters, at, company_id, cell) = {
            let configuration = self.configuration()?;
            let company_id = self.known_company(&request.company_id)?;
            let definitions = &configuration.definitions;
            let zone = definitions.agreements.time_zone(now);
            let judged = match request.period.as_str() {
                "" => Period::holding(TermPeriod::Month, now, zone),
                text => Period::parse(text, zone, now),
            };
            let judged = judged.map_err(|error| bad_period(&error))?;
            let at = now.clamp(judged.from, judged.to - Millis(1));
            (
                TermMeter::judging(definitions, &company_id, &judged, at)
                    .map_err(|error| bad_period(&error))?,
                at,
                company_id.clone(),
                configuration.directory.last_company(&company_id, self.clock.now()).map(|it| it.cell),
            )
        };
        let from = meters.iter().map(TermMeter::needed_from).min().unwrap_or(at);
        let snapshot =
            self.snapshot(&request.company_id, (from - TermMeter::BEGAN_BEFORE_MAX, at + Millis(1)))?;
        snapshot.each(|stays| meters.iter_mut().for_each(|meter| meter.add_contact(stays)))?;
        for meter in meters.iter_mut().filter(|it| it.version().term.metric.of_quality()) {
            tokio::runtime::Handle::current().block_on(self.quality.measure(cell, &company_id, meter));
        }
        let terms = meters.iter().map(|meter| term_answer(&meter.state())).collect();
        Ok(ListTermsResponse { terms, time_zone: self.time_zone() })
    }
}

fn term_answer(it: &TermState) -> api::TermState {
    let term = &it.version.term;
    let share = term.metric.share();
    let value = |value: u64, numerator: u64, denominator: u64| api::TermValue {
        basis_points: if share { u32::try_from(value).unwrap_or(u32::MAX) } else { 0 },
        value_ms: if share { 0 } else { i64::try_from(value).unwrap_or(i64::MAX) },
        numerator,
        denominator,
    };
    let measured = |it: Option<TermValue>| it.map(|it| value(it.value, it.numerator, it.denominator));
    let defined = matches!(term.metric, TermMetric::ServiceLevel | TermMetric::IntervalsKept);
    let agreed = if share { u64::from(term.target_basis_points) } else { term.target_ms.0.unsigned_abs() };
    let treatment = |it: Treatment| if defined { it.as_str() } else { "" }.to_owned();
    let count = |it: usize| u32::try_from(it).unwrap_or(u32::MAX);
    let periods = it.periods.iter().map(|it| api::JudgedPeriod {
        label: it.period.name.clone(),
        from_ms: it.period.from.0,
        to_ms: it.period.to.0,
        value: measured(Some(it.value)),
        verdict: it.verdict.as_str().to_owned(),
    });
    let days = it.days.iter().map(|it| api::TermDay {
        from_ms: it.span.start.0,
        to_ms: it.span.end.0,
        value: measured(Some(it.value)),
        so_far: measured(Some(it.so_far)),
    });
    api::TermState {
        term: term.name.clone(),
        metric: term.metric.as_str().to_owned(),
        definition: if defined { term.service_level.name() } else { "" }.to_owned(),
        threshold_ms: it.threshold_ms.0,
        version: it.version.number,
        since_ms: it.version.since.0,
        period: term.period.as_str().to_owned(),
        from_ms: it.period.from.0,
        to_ms: it.period.to.0,
        unit: if share { "share" } else { "ms" }.to_owned(),
        more_is_better: term.metric.more_is_better(),
        agreed: Some(value(agreed, 0, 0)),
        today: measured(it.today),
        so_far: measured(it.so_far),
        expected: it.expected.map(|it| api::ExpectedValue {
            low: Some(value(it.low, 0, 0)),
            middle: Some(value(it.middle, 0, 0)),
            high: Some(value(it.high, 0, 0)),
        }),
        previous: measured(it.previous),
        verdict: it.verdict.as_str().to_owned(),
        queue_ids: term.queues.iter().map(ToString::to_string).collect(),
        periods: periods.collect(),
        period_count: count(it.period_count),
        missed_period_count: count(it.periods.iter().filter(|it| it.verdict == Verdict::Missed).count()),
        previous_verdict: it.previous_verdict.as_str().to_owned(),
        days: days.collect(),
        short_abandon_ms: if share { term.service_level.short_ms.0 } else { 0 },
        short_abandon_count: it.short_abandon_count,
        abandons: treatment(term.service_level.abandons),
        flow_outs: treatment(term.service_level.flow_outs),
        callbacks: treatment(term.service_level.callbacks),
        calendar_id: term.calendar_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        counted_when: term.counted_when.as_str().to_owned(),
        interval_target_basis_points: match term.metric {
            TermMetric::IntervalsKept => term.interval_basis_points,
            _ => 0,
        },
        overall: measured(it.overall),
    }
}
