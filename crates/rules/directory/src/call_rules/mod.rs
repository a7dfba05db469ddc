//! Which external numbers may be dialled. `apply`, the dialler, media and channels all ask here.

pub(crate) mod exits;

use trunkline_model::facts::{CallLimits, CallRule};
use trunkline_model::vocabulary::{CompanyId, Destination, DialPlan, OutsideNumber, PhoneNumber, Timestamp};

use self::exits::{ways_of, ways_of_flow};
use crate::{Directory, span_text};

/// Where a number comes from, which decides how far it is trusted.
#[derive(Debug, Clone, Copy)]
pub enum NumberSource<'a> {
    /// The configuration, or a campaign's list.
    Configured,
    Agent,
    /// A caller ID, or the number of a callback for this company.
    Customer(&'a CompanyId),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NumberRefusal {
    #[error("operator.agents_may_not_call forbids this number")]
    Barred,
    #[error("a premium-rate or satellite number needs its own range in operator.agents_may_call")]
    Premium,
    #[error("no rule of operator.agents_may_call allows this number")]
    NoRule,
    #[error(
        "the number is in no country of the company's own numbers, and no rule of operator.agents_may_call allows it"
    )]
    Foreign,
}

/// The rule with the longest prefix that fits.
fn rule_for<'a>(rules: &'a [CallRule], number: &PhoneNumber) -> Option<&'a CallRule> {
    rules.iter().filter(|it| number.reveal().starts_with(&it.prefix)).max_by_key(|it| it.prefix.len())
}

/// `+49` does not open `+49900`: the rule has to lie within the range.
fn is_unnamed_premium(rules: &[CallRule], number: &PhoneNumber) -> bool {
    number.premium_prefix().is_some_and(|range| {
        !rule_for(rules, number).is_some_and(|it| it.allowed && it.prefix.starts_with(range))
    })
}

/// What holds for a number from any source. Returns whether a rule allows it.
pub(crate) fn check_rules(rules: &[CallRule], number: &PhoneNumber) -> Result<bool, NumberRefusal> {
    match rule_for(rules, number) {
        Some(CallRule { allowed: false, .. }) => Err(NumberRefusal::Barred),
        _ if is_unnamed_premium(rules, number) => Err(NumberRefusal::Premium),
        rule => Ok(rule.is_some()),
    }
}

/// The United States and Canada share their toll-free numbers, and cost the same. The Caribbean shares only their country code.
fn country_of(number: &PhoneNumber) -> Option<&'static str> {
    number.country().map(|it| if it == "CA" { "US" } else { it })
}

fn external(to: &Destination) -> Option<&OutsideNumber> {
    if let Destination::Number(it) = to { Some(it) } else { None }
}

pub(crate) fn limits_text(limits: CallLimits) -> String {
    let CallLimits { agent_count_max, number_count_max, external_ms_max } = limits.or_default();
    let span = span_text(external_ms_max);
    format!("{agent_count_max} a day per agent, {number_count_max} per number, {span} without an agent")
}

impl Directory {
    /// # Errors
    /// Why the number may not be dialled.
    pub fn check_number(
        &self,
        number: &PhoneNumber,
        source: NumberSource<'_>,
        at: Timestamp,
    ) -> Result<(), NumberRefusal> {
        match (check_rules(self.call_rules(at), number)?, source) {
            (true, _) | (_, NumberSource::Configured) => Ok(()),
            (_, NumberSource::Agent) => Err(NumberRefusal::NoRule),
            (_, NumberSource::Customer(company_id)) if !number.is_e164() => {
                self.check_digits(number.reveal(), company_id, at)
            }
            (_, NumberSource::Customer(company_id)) => {
                let country = country_of(number).ok_or(NumberRefusal::Foreign)?;
                let at_home = self.own_numbers(company_id, at).any(|it| country_of(it) == Some(country));
                at_home.then_some(()).ok_or(NumberRefusal::Foreign)
            }
        }
    }

    /// The number at which a caller ID is called back: as it came, or as a national number where a trunk could take its digits for a
    /// foreign one.
    ///
    /// # Errors
    /// Why the caller gets no callback.
    pub fn callback_number(
        &self,
        caller: &PhoneNumber,
        company_id: &CompanyId,
        at: Timestamp,
    ) -> Result<PhoneNumber, NumberRefusal> {
        let source = NumberSource::Customer(company_id);
        let Err(refusal) = self.check_number(caller, source, at) else { return Ok(caller.clone()) };
        match self.national_readings(caller.reveal(), company_id, at).as_slice() {
            [only] if !caller.is_e164() => self.check_number(only, source, at).map(|()| only.clone()),
            _ => Err(refusal),
        }
    }

    /// The numbers that digits stand for when they are dialled in the company's countries.
    fn national_readings(&self, digits: &str, company_id: &CompanyId, at: Timestamp) -> Vec<PhoneNumber> {
        let mut countries: Vec<_> =
            self.own_numbers(company_id, at).filter_map(PhoneNumber::country).collect();
        countries.sort_unstable();
        countries.dedup();
        let readings = countries.into_iter().filter_map(|it| DialPlan::of_country(it)?.read(digits).ok());
        let mut numbers: Vec<_> = readings.filter(|it| !it.zero_restored).map(|it| it.number).collect();
        numbers.dedup();
        numbers
    }

    /// A trunk without a number plan gets a caller ID back as it sent it, and may read it as a national or an international number.
    fn check_digits(&self, digits: &str, company_id: &CompanyId, at: Timestamp) -> Result<(), NumberRefusal> {
        let (source, national) =
            (NumberSource::Customer(company_id), self.national_readings(digits, company_id, at));
        if national.is_empty() {
            return Err(NumberRefusal::Foreign);
        }
        national.iter().try_for_each(|it| self.check_number(it, source, at))?;
        // Russia's national prefix 8 makes many ordinary numbers look like Asian ones.
        let prefixed = |it: &PhoneNumber| it.parts().is_some_and(|(.., rest)| rest != digits);
        let source = if national.iter().all(prefixed) { NumberSource::Configured } else { source };
        let international = PhoneNumber::parse(&format!("+{digits}")).ok().filter(|it| it.check().is_ok());
        international.map_or(Ok(()), |it| self.check_number(&it, source, at))
    }

    /// Whether a number is a premium-rate or satellite one that no rule names. It gets no SMS either.
    pub fn is_unnamed_premium(&self, number: &PhoneNumber, at: Timestamp) -> bool {
        is_unnamed_premium(self.call_rules(at), number)
    }

    /// Whether the whole number is a rule, or the company's exits, overflow or interpreter lines lead to it.
    pub fn names_number(&self, company_id: &CompanyId, number: &PhoneNumber, at: Timestamp) -> bool {
        let queues = || self.queues(at).filter(|it| it.company_id == *company_id);
        let flows = self.flows(at).filter(|it| it.company_id == *company_id);
        let ways = queues().flat_map(|it| ways_of("", it)).chain(flows.flat_map(|it| ways_of_flow("", it)));
        let exits =
            ways.flat_map(|(.., to)| std::iter::successors(external(to), |it| external(&it.otherwise)));
        let centres = queues().filter_map(|it| it.client_centre.as_ref()?.number.as_ref());
        let lines = self.company(company_id, at).into_iter().flat_map(|it| &it.interpreter_lines);
        self.call_rules(at).iter().any(|it| it.allowed && it.prefix == number.reveal())
            || exits
                .map(|it| &it.number)
                .chain(centres)
                .chain(lines.map(|it| &it.number))
                .any(|it| it == number)
    }

    pub fn call_limits(&self, at: Timestamp) -> CallLimits {
        self.operator(at).map_or(CallLimits::DEFAULT, |it| it.call_limits.or_default())
    }

    fn call_rules(&self, at: Timestamp) -> &[CallRule] {
        self.operator(at).map_or(&[], |it| &it.call_rules)
    }

    /// The numbers at which a company is called, and those that its campaigns show.
    fn own_numbers(&self, company_id: &CompanyId, at: Timestamp) -> impl Iterator<Item = &PhoneNumber> {
        let campaigns = self.company(company_id, at).into_iter().flat_map(|it| &it.campaigns);
        let called = self.numbers(at).filter(move |it| it.company_id == *company_id).map(|it| &it.number);
        called.chain(campaigns.flat_map(|it| it.caller_ids()))
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{DirectoryFact, Number, Operator};
    use trunkline_model::kernel::Decider;
    use trunkline_model::samples::{self, id};

    use super::NumberRefusal::{Barred, Foreign, NoRule, Premium};
    use super::*;

    /// Each company is named after the country of its number.
    fn directory(allowed: &[&str], barred: &[&str]) -> Directory {
        let rules = |prefixes: &[&str], allowed| -> Vec<CallRule> {
            prefixes.iter().map(|it| CallRule { prefix: (*it).to_owned(), allowed }).collect()
        };
        let call_rules = [rules(allowed, true), rules(barred, false)].concat();
        let mut directory = Directory::default();
        directory.evolve(&DirectoryFact::OperatorDefined(Operator { call_rules, ..samples::operator() }));
        for (name, number) in [("de", "+493023125100"), ("us", "+18005550100"), ("ru", "+74955550100")] {
            let number = Number { company_id: id(&format!("cmp_{name}")), ..samples::number(number, name) };
            directory.evolve(&DirectoryFact::NumberDefined(number));
        }
        directory
    }

    fn check(directory: &Directory, number: &str, source: NumberSource<'_>) -> Option<NumberRefusal> {
        let number = PhoneNumber::as_sent(number).unwrap_or_else(|| samples::phone(number));
        directory.check_number(&number, source, Timestamp(1)).err()
    }

    #[test]
    fn a_number_is_trusted_by_its_source_and_bars_and_premium_ranges_hold_for_all() {
        let directory = directory(&["+43", "+499", "+49137", "+88", "+870773111111"], &["+49180", "+43664"]);
        let company_id = id("cmp_de");
        // For the configuration, an agent, and a customer of the German company.
        for (number, expected) in [
            ("+493055509001", [None, Some(NoRule), None]),
            ("+4315550100", [None, None, None]),
            ("+252611234567", [None, Some(NoRule), Some(Foreign)]),
            ("+491801234567", [Some(Barred); 3]),
            ("+436641234567", [Some(Barred); 3]),
            ("+499001234567", [Some(Premium); 3]),
            ("+43900123456", [Some(Premium); 3]),
            ("+88216123456", [Some(Premium); 3]),
            ("+870773111112", [Some(Premium); 3]),
            ("+870773111111", [None; 3]),
            ("+491377123456", [None; 3]),
        ] {
            let sources =
                [NumberSource::Configured, NumberSource::Agent, NumberSource::Customer(&company_id)];
            assert_eq!(sources.map(|it| check(&directory, number, it)), expected, "{number}");
        }
    }

    #[test]
    fn without_rules_a_customer_is_called_back_only_in_the_companys_countries() {
        let directory = directory(&[], &["+49180"]);
        for (company, number, expected) in [
            ("cmp_de", "+4917139200001", None),
            ("cmp_us", "+4917139200001", Some(Foreign)),
            ("cmp_none", "+4917139200001", Some(Foreign)),
            ("cmp_us", "+12125550100", None),
            ("cmp_us", "+14165550100", None),
            // Jamaica and Kazakhstan share a country code with the company.
            ("cmp_us", "+18765550100", Some(Foreign)),
            ("cmp_ru", "+77011234567", Some(Foreign)),
            // As a trunk without a number plan sends them.
            ("cmp_de", "017139200001", None),
            ("cmp_de", "09001234567", Some(Premium)),
            ("cmp_de", "01801234567", Some(Barred)),
            ("cmp_de", "88216123456", Some(Foreign)),
            ("cmp_de", "252611234567", Some(Foreign)),
            ("cmp_de", "11833", Some(Foreign)),
            ("cmp_de", "112", Some(Foreign)),
            ("cmp_us", "2125550100", None),
            ("cmp_us", "9005550100", Some(Premium)),
            ("cmp_us", "011252611234567", Some(Foreign)),
            ("cmp_ru", "84951234567", None),
            ("cmp_ru", "88091234567", Some(Premium)),
            ("cmp_ru", "810252611234567", Some(Foreign)),
        ] {
            let found = check(&directory, number, NumberSource::Customer(&id(company)));
            assert_eq!(found, expected, "{number} for {company}");
        }
    }

    #[test]
    fn digits_that_could_be_foreign_are_called_back_as_the_national_number() {
        let directory = directory(&[], &[]);
        for (company, digits, expected) in [
            // Florida, or Singapore.
            ("cmp_us", "6562345678", Ok("+16562345678")),
            ("cmp_us", "2125550100", Ok("2125550100")),
            ("cmp_us", "9005550100", Err(Premium)),
            ("cmp_us", "011252611234567", Err(Foreign)),
            ("cmp_de", "252611234567", Err(Foreign)),
        ] {
            let caller = PhoneNumber::as_sent(digits).unwrap();
            let found = directory.callback_number(&caller, &id(company), Timestamp(1));
            assert_eq!(found.as_ref().map(PhoneNumber::reveal).map_err(|it| *it), expected, "{digits}");
        }
    }
}
