//! A month's SLA results: the figures that reporting and quality published, against the agreed targets.

use std::collections::BTreeMap;

use crate::tariff::adjustments::TermResult;
use crate::terms::Terms;
use trunkline_model::facts::quality::{QualityFact, TermFigure};
use trunkline_model::facts::{Figure, FiguresPublished, ReportFact, Tariff};
use trunkline_model::vocabulary::{CompanyId, Month, Timestamp};

/// The fold of the reports log: the figure of each term in the last revision of each company's month.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct TermResults(BTreeMap<CompanyId, BTreeMap<String, (u32, Figures)>>);

type Figures = BTreeMap<String, (u64, u64)>;

/// The terms that determine a month's credits and bonuses.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Service {
    pub kept: Vec<TermResult>,
    /// The terms for which reporting has published nothing yet.
    pub awaited: Vec<String>,
}

/// Follows the month in the period of quality's publications, whose revisions count apart from those of reporting.
const OF_QUALITY: &str = " quality";

/// Quality's results of a month, in the form of reporting's.
pub fn quality_publication(fact: &QualityFact) -> Option<ReportFact> {
    let QualityFact::QualityTermsPublished { company_id, month, revision, figures } = fact else {
        return None;
    };
    let figure = |it: &TermFigure| Figure {
        queue_id: None,
        name: Figure::name_of_term(&it.term),
        definition_version: 1,
        numerator: it.numerator,
        denominator: it.denominator,
    };
    Some(ReportFact::FiguresPublished(FiguresPublished {
        company_id: company_id.clone(),
        period: format!("{month}{OF_QUALITY}"),
        time_zone: String::new(),
        from: Timestamp(0),
        to: Timestamp(i64::MAX),
        revision: *revision,
        figures: figures.iter().map(figure).collect(),
        corrections: Vec::new(),
        cause: None,
        rules_version: 0,
        rule_change: String::new(),
    }))
}

impl TermResults {
    /// Applies a publication. Daily publications have no figures for terms.
    pub fn fold(&mut self, fact: &ReportFact) {
        let ReportFact::FiguresPublished(FiguresPublished { company_id, period, revision, figures, .. }) =
            fact;
        let of_terms = figures.iter().filter_map(|it| Some((it.term()?, (it.numerator, it.denominator))));
        let of_terms: Figures = of_terms.map(|(term, value)| (term.to_owned(), value)).collect();
        if of_terms.is_empty() {
            return;
        }
        let known = self.0.entry(company_id.clone()).or_default().entry(period.clone()).or_default();
        if known.0 < *revision {
            *known = (*revision, of_terms);
        }
    }

    /// A month's results for the terms on which a tariff has credits and bonuses. A term counts if it was in force when the
    /// month ended; one without any contact is neither kept nor missed.
    pub fn service(&self, terms: &Terms, company_id: &CompanyId, tariff: &Tariff, month: Month) -> Service {
        let mut service = Service::default();
        let Some((_, end)) = month.bounds(terms.time_zone()) else { return service };
        for credit in &tariff.credits {
            let seen =
                service.kept.iter().map(|it| &it.term).chain(&service.awaited).any(|it| *it == credit.term);
            let Some(agreed) = terms.agreed(company_id, &credit.term, end).filter(|_| !seen) else {
                continue;
            };
            let period = format!("{month}{}", if agreed.metric.of_quality() { OF_QUALITY } else { "" });
            let published = self.0.get(company_id).and_then(|it| it.get(&period));
            match published.and_then(|(_, figures)| figures.get(&credit.term)) {
                None => service.awaited.push(credit.term.clone()),
                Some((_, 0)) => {}
                Some((above, below)) => service.kept.push(TermResult {
                    term: credit.term.clone(),
                    target_basis_points: i64::from(agreed.target_basis_points),
                    reached: (*above, *below),
                    more_is_better: agreed.metric.more_is_better(),
                }),
            }
        }
        service
    }
}
