//! Rules about contracts with several prices.

use std::collections::BTreeMap;

use super::Check;
use trunkline_model::facts::calendar::{parse_date, time_zone};
use trunkline_model::facts::{Activity, Contract, Credit, Measure, Price, Surcharge, Tariff};
use trunkline_model::vocabulary::{Millis, Money};

const HOUR: Millis = Millis(3_600_000);
/// The whole, in hundredths of a percent.
const WHOLE: u32 = 10_000;

impl Check<'_> {
    pub(super) fn tariff(&mut self, path: &str, contract: &Contract, tariff: &Tariff) {
        if !tariff.time_zone.is_empty()
            && let Err(error) = time_zone(&tariff.time_zone)
        {
            self.problem(format!("{path}.time_zone"), error.to_string());
        }
        let mut names: BTreeMap<&str, String> = BTreeMap::new();
        let prices =
            tariff.prices.iter().enumerate().map(|(nth, it)| (&it.name, format!("{path}.prices[{nth}]")));
        let fees = tariff.fees.iter().enumerate().map(|(nth, it)| (&it.name, format!("{path}.fees[{nth}]")));
        for (name, at) in prices.chain(fees) {
            self.name(&at, name);
            if names.insert(name, at.clone()).is_some() {
                self.problem(
                    format!("{at}.name"),
                    format!("`{name}` names another price or fee of this contract"),
                );
            }
        }
        for (nth, price) in tariff.prices.iter().enumerate() {
            self.price(&format!("{path}.prices[{nth}]"), contract, price);
        }
        for (nth, fee) in tariff.fees.iter().enumerate() {
            self.amount(format!("{path}.fees[{nth}].price"), contract, fee.price);
        }
        for (nth, surcharge) in tariff.surcharges.iter().enumerate() {
            self.surcharge(&format!("{path}.surcharges[{nth}]"), surcharge);
        }
        if let Some(minimum) = &tariff.minimum {
            self.amount(format!("{path}.minimum.amount"), contract, minimum.amount);
        }
        for (nth, credit) in tariff.credits.iter().enumerate() {
            self.credit(&format!("{path}.credits[{nth}]"), contract, credit, &names);
        }
        if tariff.credits_include_top_up && tariff.minimum.is_some_and(|it| it.after_credits) {
            let reason =
                "with `after_credits` the top-up follows from the credits, so they cannot include it";
            self.problem(format!("{path}.credits_include_top_up"), reason);
        }
        if tariff.credit_limit_basis_points > WHOLE {
            self.problem(format!("{path}.credits_max"), "credits take off at most 100% of a month");
        }
    }

    /// An amount that is in the contract's currency and not negative.
    fn amount(&mut self, path: String, contract: &Contract, amount: Money) {
        if amount.currency != contract.currency {
            let reason = format!("this is in {}, the contract in {}", amount.currency, contract.currency);
            self.problem(path, reason);
        } else if amount.micros < 0 {
            self.problem(path, "an amount cannot be negative");
        }
    }

    fn price(&mut self, path: &str, contract: &Contract, price: &Price) {
        if price.measure != Measure::Passed {
            self.amount(format!("{path}.price"), contract, price.price);
        }
        if matches!(price.measure, Measure::Results | Measure::LeadResults) && price.wrap_up_codes.is_empty()
        {
            self.problem(
                path.to_owned(),
                "a price of results needs `wrap_up_codes`: which results are meant",
            );
        }
        if price.measure.of_threads() && (!price.wrap_up_codes.is_empty() || price.short_ms > Millis::ZERO) {
            let measure = price.measure.as_str();
            let reason =
                format!("{measure} are counted as they are written: leave `wrap_up_codes` and `short` out");
            self.problem(path.to_owned(), reason);
        }
        if price.measure.of_campaigns() && price.short_ms > Millis::ZERO {
            self.problem(
                path.to_owned(),
                format!("{} have no length: leave `short` out", price.measure.as_str()),
            );
        }
        if price.measure != Measure::ContactTime && price.activities.contains(&Activity::StandBy) {
            self.problem(
                format!("{path}.counts"),
                "only contact_time counts stand_by; in team_time it is idle",
            );
        }
        let of_bots = price.measure == Measure::BotTime;
        if price.activities.iter().any(|it| (*it == Activity::Bot) != of_bots) {
            self.problem(format!("{path}.counts"), "only bot_time counts bot, and it counts nothing else");
        }
        let of_interpreters = price.measure == Measure::InterpreterTime;
        if price.activities.iter().any(|it| (*it == Activity::Interpreter) != of_interpreters) {
            self.problem(
                format!("{path}.counts"),
                "only interpreter_time counts interpreter, and it counts nothing else",
            );
        }
        self.price_languages(path, price);
        let of_contacts = !matches!(price.measure, Measure::TeamTime | Measure::Passed);
        let restricted = !price.queues.is_empty() || !price.wrap_up_codes.is_empty();
        if restricted && !of_contacts {
            let reason = format!("{} has no queues and no wrap-up codes", price.measure.as_str());
            self.problem(path.to_owned(), reason);
        }
        for (nth, queue_id) in price.queues.iter().enumerate() {
            let queue = self.wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
            if queue.is_none_or(|it| it.wanted.company_id != contract.company_id) {
                let reason = format!("{} has no queue {queue_id}", contract.company_id);
                self.problem(format!("{path}.queues[{nth}]"), reason);
            }
        }
        if price.measure.timed() {
            if price.steps.first_ms != price.steps.next_ms {
                self.span(format!("{path}.first_increment"), price.steps.first_ms, Millis(1), HOUR);
            }
            self.span(format!("{path}.increment"), price.steps.next_ms, Millis(1), HOUR);
            let team = |it: &Activity| matches!(it, Activity::Idle | Activity::Paused);
            if price.measure != Measure::TeamTime
                && let Some(other) = price.activities.iter().find(|it| team(it))
            {
                let reason = format!("no contact has time that is {}: only team_time has", other.as_str());
                self.problem(format!("{path}.counts"), reason);
            }
        }
        if price.short_count_max > 0 && price.short_ms == Millis::ZERO {
            self.problem(format!("{path}.short_count_max"), "without `short` no contact is short");
        }
        if price.measure == Measure::Passed && !price.bands.is_empty() {
            self.problem(format!("{path}.bands"), "passed costs have no bands");
        }
        let mut before = None;
        for (nth, band) in price.bands.iter().enumerate() {
            let (at, above) = (format!("{path}.bands[{nth}]"), price.above(band));
            if before.is_some_and(|before| above <= before) {
                let reason =
                    "a band begins above the one before: these two overlap, or are in the wrong order";
                self.problem(format!("{at}.above"), reason);
            }
            before = Some(above);
            self.amount(format!("{at}.price"), contract, band.price);
            self.amount(format!("{at}.flat"), contract, band.flat);
        }
    }

    pub(super) fn surcharge(&mut self, path: &str, surcharge: &Surcharge) {
        self.name(path, &surcharge.name);
        if surcharge.basis_points < -10_000 {
            self.problem(format!("{path}.added"), "a discount of more than 100% would pay the client");
        }
        if surcharge.hours.is_empty() && surcharge.dates.is_empty() && surcharge.calendar_id.is_none() {
            let reason =
                "a surcharge needs `hours`, `dates` or `calendar`: without them it is the price itself";
            self.problem(path.to_owned(), reason);
        }
        for (nth, date) in surcharge.dates.iter().enumerate() {
            if let Err(error) = parse_date(date) {
                self.problem(format!("{path}.dates[{nth}]"), error.to_string());
            }
        }
        if let Some(calendar_id) = &surcharge.calendar_id {
            match self.wanted.calendars.iter().find(|it| it.wanted.calendar_id == *calendar_id) {
                None => {
                    self.problem(format!("{path}.calendar"), format!("no calendar {calendar_id} is defined"))
                }
                Some(it) if it.wanted.closed_dates.is_empty() => {
                    let reason =
                        format!("{calendar_id} has no closed_dates, so the surcharge would never apply");
                    self.problem(format!("{path}.calendar"), reason);
                }
                Some(_) => {}
            }
        }
    }

    fn credit(&mut self, path: &str, contract: &Contract, credit: &Credit, names: &BTreeMap<&str, String>) {
        let company = self.wanted.companies.iter().find(|it| it.wanted.company_id == contract.company_id);
        let term = company.and_then(|it| it.wanted.terms.iter().find(|it| it.name == credit.term));
        match term.map(|it| it.metric) {
            None => {
                let reason = format!("{} has no term `{}`", contract.company_id, credit.term);
                self.problem(format!("{path}.term"), reason);
            }
            Some(metric) if !metric.share() => {
                let reason = format!("`{}` is a time: points are of a percentage", credit.term);
                self.problem(format!("{path}.term"), reason);
            }
            Some(_) => {}
        }
        if credit.point_basis_points == 0 {
            self.problem(format!("{path}.per_point"), "0% a point changes nothing");
        }
        if !credit.bonus && credit.limit_basis_points > WHOLE {
            self.problem(format!("{path}.max"), "a credit is at most 100% of the fees at risk");
        }
        for (nth, name) in credit.prices.iter().enumerate() {
            if !names.contains_key(name.as_str()) {
                self.problem(format!("{path}.prices[{nth}]"), format!("no price or fee is called `{name}`"));
            }
        }
    }
}
