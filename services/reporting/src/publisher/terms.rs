//! The monthly SLA results on which invoices base credits and bonuses.

use trunkline_model::facts::Figure;
use trunkline_model::vocabulary::Millis;
use trunkline_reporting_rules::{CountedVisit, Definitions, Share, Span, TermMeter};

use super::source::PastVisits;

/// Copies of the visits of those contacts that belong to the company of a span.
pub(super) fn of_company(
    contacts: &[Vec<CountedVisit>],
    span: &Span,
) -> impl Iterator<Item = Vec<CountedVisit>> {
    contacts.iter().filter(|stays| stays.iter().any(|it| it.company_id == span.company_id)).cloned()
}

/// The figure of every term that the company had agreed on at the end of a month; none for a day. `here` are visits that the store
/// does not have.
pub(super) fn figures(
    span: &Span,
    definitions: &Definitions,
    past: PastVisits<'_>,
    here: &[Vec<CountedVisit>],
) -> Option<Vec<Figure>> {
    // A day is written with two hyphens.
    if span.period.matches('-').count() != 1 {
        return Some(Vec::new());
    }
    // Without a calendar there are no figures of the period either.
    let meters = TermMeter::all(definitions, &span.company_id, span.to - Millis(1));
    let mut meters = meters.unwrap_or_default();
    // Quality publishes its own.
    meters.retain(|it| !it.version().term.metric.of_quality());
    if meters.is_empty() {
        return Some(Vec::new());
    }
    let mut thresholds = definitions.thresholds_of(&span.company_id);
    let mut add = |stays: &mut [CountedVisit]| {
        stays.iter_mut().for_each(|stay| thresholds.set(stay));
        meters.iter_mut().for_each(|meter| meter.add_contact(stays));
    };
    of_company(here, span).for_each(|mut stays| add(&mut stays));
    past((span.from - TermMeter::BEGAN_BEFORE_MAX, span.to), &mut add)?;
    let figure = |meter: &TermMeter| {
        let (version, Share { numerator, denominator }) =
            (meter.version(), meter.measured(span.from, span.to));
        let name = Figure::name_of_term(&version.term.name);
        Figure { queue_id: None, name, definition_version: version.number, numerator, denominator }
    };
    Some(meters.iter().map(figure).collect())
}

#[cfg(test)]
mod tests {
    use trunkline_model::contact::QueueEntry;
    use trunkline_model::facts::{Company, DirectoryFact};
    use trunkline_model::kernel::Projection;
    use trunkline_model::samples::{self, FactRecorder, id, revision};
    use trunkline_model::vocabulary::{CountedWhen, Term, TermMetric, TermPeriod, Timestamp};
    use trunkline_reporting_rules::{Measured, VisitExit};

    use super::*;

    fn at(text: &str) -> Timestamp {
        Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond())
    }

    /// Of calls that are answered at once, at ten, and after a minute, late on the last evening of November.
    #[test]
    fn a_month_has_a_figure_for_each_term_and_a_day_has_none() {
        let term = |name, counted_when| {
            let term = Term::new(name, TermMetric::ServiceLevel, TermPeriod::Day);
            Term { counted_when, ..term }
        };
        let terms = vec![term("entered", CountedWhen::Entered), term("left", CountedWhen::Left)];
        let (mut definitions, mut pen) = (Definitions::default(), FactRecorder::default());
        for fact in [
            revision(1, 0),
            DirectoryFact::OperatorDefined(samples::operator()),
            DirectoryFact::CompanyDefined(Company { terms, ..samples::company("a") }),
        ] {
            definitions.fold(&pen.write(0, fact));
        }
        let stay = |entered: &str, left: &str| {
            let begun = Measured::begun(id("que_a"), at(entered));
            let measured =
                Measured { left_at: at(left), ended_at: at(left), leaving: VisitExit::Answered, ..begun };
            vec![CountedVisit {
                company_id: id("cmp_a"),
                measured,
                reason: None,
                entry: QueueEntry::First,
                work: Vec::new(),
            }]
        };
        let here = [
            stay("2026-12-02T10:00:00Z", "2026-12-02T10:00:00Z"),
            stay("2026-11-30T22:59:30Z", "2026-11-30T23:00:30Z"),
        ];
        let told = |period: &str, from: &str, to: &str| {
            let span = Span {
                company_id: id("cmp_a"),
                period: period.to_owned(),
                time_zone: "Europe/Berlin".to_owned(),
                from: at(from),
                to: at(to),
            };
            let figures = figures(&span, &definitions, &|_, _| Some(()), &here).unwrap();
            let value = |it: &Figure| (it.term().unwrap().to_owned(), it.numerator, it.denominator);
            figures.iter().map(value).collect::<Vec<_>>()
        };
        assert_eq!(
            told("2026-12", "2026-11-30T23:00:00Z", "2026-12-31T23:00:00Z"),
            [("entered".to_owned(), 1, 1), ("left".to_owned(), 1, 2)]
        );
        assert_eq!(told("2026-12-02", "2026-12-01T23:00:00Z", "2026-12-02T23:00:00Z"), []);
    }
}
