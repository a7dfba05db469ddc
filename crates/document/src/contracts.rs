//! Contracts in a configuration document.

use std::str::FromStr;

use serde_saphyr::Location;
use trunkline_directory_rules::{CalendarError, WantedContract, day_start};
use trunkline_model::facts::{
    Activity, Band, BandRule, Boundary, Combined, Contract, Credit, Due, Fee, Measure, Minimum,
    MinimumPeriod, PaidTime, PayRule, Price, PricedPer, Rounding, Seconds, Simultaneous, Steps, Surcharge,
    SurchargeHours, Tariff, UsageUnit,
};
use trunkline_model::vocabulary::{CompanyId, Currency, Millis, Money, Timestamp};

use super::lower::{Lower, unplaced};
use super::scalars;
use super::schema::{self, Text};

const COMBINED: [(&str, Combined); 2] = [("highest", Combined::Highest), ("added", Combined::Added)];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Per {
    ms: Millis,
    count: u32,
}

fn euro() -> Currency {
    Currency::parse("EUR").expect("three capital letters are a currency")
}

/// `0.48 EUR per minute`, `18.00 EUR each`, `5.00 EUR per 100`.
fn price(text: &str, measure: Measure) -> Result<(Money, Per), String> {
    if measure.timed() {
        let (money, ms) = scalars::price(text)?;
        return Ok((money, Per { ms, count: 0 }));
    }
    let bad =
        || format!("`{text}` is not a price of {}: expected as 18.00 EUR each, or per 100", measure.as_str());
    if let Some(money) = text.strip_suffix(" each") {
        return Ok((scalars::unit_price(money, Millis::ZERO)?, Per { ms: Millis::ZERO, count: 1 }));
    }
    let (money, count) = text.split_once(" per ").ok_or_else(bad)?;
    let count = u32::from_str(count).ok().filter(|it| *it > 0).ok_or_else(bad)?;
    Ok((scalars::unit_price(money, Millis::ZERO)?, Per { ms: Millis::ZERO, count }))
}

/// `25%`, `-50%`, `12.5%`, in hundredths of a percent.
fn percent(text: &str) -> Result<i32, String> {
    let bad = || format!("`{text}` is not a percentage: expected as 25% or 12.5%, with at most two decimals");
    let digits = text.strip_suffix('%').map(str::trim_end).ok_or_else(bad)?;
    let (sign, digits) = digits.strip_prefix('-').map_or((1, digits), |rest| (-1, rest));
    let (whole, part) = digits.split_once('.').unwrap_or((digits, "0"));
    let plain = |text: &str| !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit());
    if !plain(whole) || !plain(part) || whole.len() > 5 || part.len() > 2 {
        return Err(bad());
    }
    let number = format!("{whole}{part:0<2}").parse::<i32>().map_err(|_| bad())?;
    Ok(sign * number)
}

fn part(text: &str) -> Result<u32, String> {
    u32::try_from(percent(text)?).map_err(|_| format!("`{text}` is less than nothing"))
}

/// A span of time, or a count, by what is measured.
fn quantity(text: &str, measure: Measure) -> Result<(Millis, u32), String> {
    if measure.timed() {
        return scalars::span(text).map(|span| (span, 0));
    }
    let count = text.parse().map_err(|_| format!("`{text}` is not a count of {}", measure.as_str()))?;
    Ok((Millis::ZERO, count))
}

impl Lower {
    pub(super) fn contract(
        &mut self,
        at: &str,
        node: &schema::Contract,
        company_id: &CompanyId,
    ) -> WantedContract {
        let zone = node.time_zone.as_ref().map_or_else(|| self.time_zone.clone(), |it| it.value.clone());
        let effective_at = node.effective_from.as_ref().map(|node| {
            self.read(format!("{at}.effective_from"), node, Timestamp(0), |text| {
                match day_start(text, &zone) {
                    // The rules report an invalid zone at its own location.
                    Err(CalendarError::TimeZone(_)) => Ok(Timestamp(0)),
                    other => other,
                }
            })
        });
        let several = !node.prices.is_empty() || !node.fees.is_empty();
        let mut contract = if several { self.several(at, node) } else { self.single(at, node) };
        contract.contract_id = self.id(at, "id", &node.id);
        contract.company_id = company_id.clone();
        contract.version = self.whole(at, "version", Some(&node.version), "a version: 1, 2, 3, …");
        let priced_per = [("contact", PricedPer::Contact), ("segment", PricedPer::Segment)];
        contract.priced_per = self.choice(at, "priced_per", node.priced_per.as_ref(), &priced_per);
        contract.effective_at = effective_at.unwrap_or_default();
        let prices = node.prices.iter().map(|it| &it.value);
        let implied = prices.filter(|it| it.first_increment.is_none()).map(|it| it.name.value.clone());
        WantedContract {
            contract,
            dated: effective_at.is_some(),
            implied_first_increments: implied.collect(),
        }
    }

    /// A contract with one price. The fields common to all contracts are filled in afterwards.
    fn single(&mut self, at: &str, node: &schema::Contract) -> Contract {
        let stand_in = (Money::zero(euro()), Millis::from_secs(60));
        let (price, price_per_ms) = self.read(format!("{at}.price"), &node.price, stand_in, scalars::price);
        let nothing = Money::zero(price.currency);
        let monthly_minimum = node.monthly_minimum.as_ref().map_or(nothing, |node| {
            self.read(format!("{at}.monthly_minimum"), node, nothing, scalars::money)
        });
        let unit = self.read(format!("{at}.unit"), &node.unit, UsageUnit::TalkTime, |text| {
            UsageUnit::ALL.into_iter().find(|unit| unit.as_str() == text).ok_or_else(|| {
                format!("`{text}` is not a unit: expected talk_time, work_time or signed_in_time")
            })
        });
        let alone = [
            ("time_zone", node.time_zone.is_some()),
            ("surcharges", !node.surcharges.is_empty()),
            ("surcharges_combined", node.surcharges_combined.is_some()),
            ("minimum", node.minimum.is_some()),
            ("credits", !node.credits.is_empty()),
            ("credits_max", node.credits_max.is_some()),
            ("credits_include_top_up", node.credits_include_top_up),
        ];
        for (key, _) in alone.into_iter().filter(|(_, there)| *there) {
            self.problem(format!("{at}.{key}"), format!("`{key}` goes with a list of `prices`"));
        }
        let increment_ms = self.span(at, "increment", &node.increment);
        Contract {
            unit,
            price,
            price_per_ms,
            first_increment_ms: self.span_or(
                at,
                "first_increment",
                node.first_increment.as_ref(),
                increment_ms,
            ),
            increment_ms,
            monthly_minimum,
            ..blank(price.currency)
        }
    }

    fn several(&mut self, at: &str, node: &schema::Contract) -> Contract {
        let single = [
            ("unit", node.unit.referenced),
            ("price", node.price.referenced),
            ("first_increment", node.first_increment.as_ref().map_or(Location::UNKNOWN, |it| it.referenced)),
            ("increment", node.increment.referenced),
            ("monthly_minimum", node.monthly_minimum.as_ref().map_or(Location::UNKNOWN, |it| it.referenced)),
        ];
        for (key, place) in single.into_iter().filter(|(_, place)| *place != Location::UNKNOWN) {
            self.found(&format!("{at}.{key}"), place);
            self.problem(
                format!("{at}.{key}"),
                format!("with a list of `prices` or `fees` there is no `{key}` beside it"),
            );
        }
        let prices: Vec<Price> = unplaced(self.all(&format!("{at}.prices"), &node.prices, Self::price));
        let fees: Vec<Fee> = unplaced(self.all(&format!("{at}.fees"), &node.fees, Self::fee));
        let first = prices.iter().find(|it| it.measure != Measure::Passed).map(|it| it.price.currency);
        let currency = first.or_else(|| fees.first().map(|it| it.price.currency)).unwrap_or_else(euro);
        let tariff = Tariff {
            time_zone: self.optional_text(at, "time_zone", node.time_zone.as_ref()),
            prices,
            fees,
            surcharges: unplaced(self.all(&format!("{at}.surcharges"), &node.surcharges, Self::surcharge)),
            surcharges_combined: self.choice(
                at,
                "surcharges_combined",
                node.surcharges_combined.as_ref(),
                &COMBINED,
            ),
            minimum: node
                .minimum
                .as_ref()
                .map(|node| self.one(format!("{at}.minimum"), node, Self::minimum).wanted),
            credits: unplaced(self.all(&format!("{at}.credits"), &node.credits, Self::credit)),
            credit_limit_basis_points: self.part(at, "credits_max", node.credits_max.as_ref(), 0),
            credits_include_top_up: node.credits_include_top_up,
        };
        Contract { tariff: Some(Box::new(tariff)), ..blank(currency) }
    }

    fn price(&mut self, at: &str, node: &schema::Price) -> Price {
        let measure = self.read(format!("{at}.measure"), &node.measure, Measure::ContactTime, |text| {
            Measure::ALL.into_iter().find(|it| it.as_str() == text).ok_or_else(|| {
                let known = Measure::ALL.map(Measure::as_str).join(", ");
                format!("`{text}` is nothing that is measured: expected one of {known}")
            })
        });
        let nothing = (Money::zero(euro()), Per { ms: Millis(60_000), count: 1 });
        let (money, per) = match &node.price {
            Some(node) if measure == Measure::Passed => {
                self.found(&format!("{at}.price"), node.referenced);
                self.problem(
                    format!("{at}.price"),
                    "passed costs have no price: `charged` says which part is charged",
                );
                nothing
            }
            Some(node) => self.read(format!("{at}.price"), node, nothing, |text| price(text, measure)),
            None if measure == Measure::Passed => nothing,
            None => {
                self.problem(at.to_owned(), "key `price` is missing");
                nothing
            }
        };
        let next_ms = self.span_or(at, "increment", node.increment.as_ref(), Millis::from_secs(1));
        let (free_ms, free_count) = node.free.as_ref().map_or((Millis::ZERO, 0), |node| {
            self.read(format!("{at}.free"), node, (Millis::ZERO, 0), |text| quantity(text, measure))
        });
        let bands = self.all(&format!("{at}.bands"), &node.bands, |it, at, node| {
            it.band(at, node, measure, (money.currency, per.ms))
        });
        let activities = node.counts.iter().enumerate().map(|(index, node)| {
            self.read(format!("{at}.counts[{index}]"), node, None, |text| {
                let found = Activity::ALL.into_iter().find(|it| it.as_str() == text);
                found.map(Some).ok_or_else(|| {
                    let known = Activity::ALL.map(Activity::as_str).join(", ");
                    format!("`{text}` is nothing that time is spent with: expected one of {known}")
                })
            })
        });
        let activities: Vec<Activity> = activities.collect::<Vec<_>>().into_iter().flatten().collect();
        Price {
            per_ms: per.ms,
            per_count: per.count,
            queues: self.texts(&format!("{at}.queues"), &node.queues),
            wrap_up_codes: self.texts(&format!("{at}.wrap_up_codes"), &node.wrap_up_codes),
            languages: self.texts(&format!("{at}.languages"), &node.languages),
            activities: if node.counts.is_empty() { measure.activities() } else { activities },
            simultaneous: self.choice(
                at,
                "simultaneous",
                node.simultaneous.as_ref(),
                &[("shared", Simultaneous::Shared), ("each", Simultaneous::Each)],
            ),
            steps: Steps {
                first_ms: self.span_or(at, "first_increment", node.first_increment.as_ref(), next_ms),
                next_ms,
                rounding: self.choice(
                    at,
                    "rounding",
                    node.rounding.as_ref(),
                    &[("up", Rounding::Up), ("nearest", Rounding::Nearest)],
                ),
                seconds: self.choice(
                    at,
                    "seconds",
                    node.seconds.as_ref(),
                    &[("kept", Seconds::Kept), ("down", Seconds::Down), ("up", Seconds::Up)],
                ),
            },
            after_ms: self.span_or(at, "after", node.after.as_ref(), Millis::ZERO),
            length_ms_max: self.span_or(at, "length_max", node.length_max.as_ref(), Millis::ZERO),
            short_ms: self.span_or(at, "short", node.short.as_ref(), Millis::ZERO),
            short_count_max: self.whole(
                at,
                "short_count_max",
                node.short_count_max.as_ref(),
                "a count: 0 or more",
            ),
            free_ms,
            free_count,
            bands: unplaced(bands),
            band_rule: self.choice(
                at,
                "band_rule",
                node.band_rule.as_ref(),
                &[("graduated", BandRule::Graduated), ("volume", BandRule::Volume)],
            ),
            bands_count_free: node.bands_count_free,
            boundary: self.choice(
                at,
                "boundary",
                node.boundary.as_ref(),
                &[("split", Boundary::Split), ("start", Boundary::Start)],
            ),
            passed_basis_points: self.part(at, "charged", node.charged.as_ref(), 10_000),
            ..Price::new(&self.text(at, "name", &node.name), measure, money)
        }
    }

    fn band(
        &mut self,
        at: &str,
        node: &schema::Band,
        measure: Measure,
        (currency, per_ms): (Currency, Millis),
    ) -> Band {
        let nothing = Money::zero(currency);
        let (above_ms, above_count) =
            self.read(format!("{at}.above"), &node.above, (Millis::ZERO, 0), |text| quantity(text, measure));
        Band {
            above_ms,
            above_count,
            price: self
                .read(format!("{at}.price"), &node.price, nothing, |text| scalars::unit_price(text, per_ms)),
            flat: node
                .flat
                .as_ref()
                .map_or(nothing, |node| self.read(format!("{at}.flat"), node, nothing, scalars::money)),
        }
    }

    fn fee(&mut self, at: &str, node: &schema::Fee) -> Fee {
        Fee {
            name: self.text(at, "name", &node.name),
            price: self.read(format!("{at}.price"), &node.price, Money::zero(euro()), scalars::money),
            unit_count: match &node.count {
                None => 1,
                node => self.whole(at, "count", node.as_ref(), "a count: 0 or more"),
            },
            due: self.choice(at, "due", node.due.as_ref(), &[("monthly", Due::Monthly), ("once", Due::Once)]),
            prorated: node.prorated,
        }
    }

    fn surcharge(&mut self, at: &str, node: &schema::Surcharge) -> Surcharge {
        let mut hours = Vec::new();
        for (index, node) in node.hours.iter().enumerate() {
            let spans = self.read(format!("{at}.hours[{index}]"), node, Vec::new(), scalars::opening);
            hours.extend(spans.into_iter().map(|it| SurchargeHours {
                weekday: it.weekday,
                from_minute: it.from_minute,
                to_minute: it.to_minute,
            }));
        }
        Surcharge {
            name: self.text(at, "name", &node.name),
            basis_points: self.read(format!("{at}.added"), &node.added, 0, percent),
            hours,
            dates: self.texts(&format!("{at}.dates"), &node.dates),
            calendar_id: node.calendar.as_ref().map(|node| self.id(at, "calendar", node)),
        }
    }

    pub(super) fn pay(&mut self, at: &str, node: &schema::Pay) -> PayRule {
        let nothing = Money::zero(euro());
        let price =
            self.read(format!("{at}.price"), &node.price, nothing, |text| match scalars::price(text)? {
                (money, Millis(3_600_000)) => Ok(money),
                _ => Err(format!("`{text}` is not a price of an hour: expected as 18.50 EUR per hour")),
            });
        let words = [PaidTime::SignedIn, PaidTime::Productive].map(|it| (it.as_str(), it));
        PayRule {
            name: self.text(at, "name", &node.name),
            price,
            paid: self.choice(at, "paid", node.paid.as_ref(), &words),
            surcharges: unplaced(self.all(&format!("{at}.surcharges"), &node.surcharges, Self::surcharge)),
            surcharges_combined: self.choice(
                at,
                "surcharges_combined",
                node.surcharges_combined.as_ref(),
                &COMBINED,
            ),
        }
    }

    fn minimum(&mut self, at: &str, node: &schema::Minimum) -> Minimum {
        Minimum {
            amount: self.read(format!("{at}.amount"), &node.amount, Money::zero(euro()), scalars::money),
            period: self.choice(
                at,
                "period",
                node.period.as_ref(),
                &[("month", MinimumPeriod::Month), ("quarter", MinimumPeriod::Quarter)],
            ),
            prorated: node.prorated,
            after_credits: node.after_credits,
        }
    }

    fn credit(&mut self, at: &str, node: &schema::Credit) -> Credit {
        Credit {
            term: self.text(at, "term", &node.term),
            bonus: node.bonus,
            point_basis_points: self.read(format!("{at}.per_point"), &node.per_point, 0, part),
            whole_points: node.whole_points,
            prices: self.texts(&format!("{at}.prices"), &node.prices),
            limit_basis_points: self.part(at, "max", node.max.as_ref(), 0),
            contact_count_max: self.whole(
                at,
                "contact_count_max",
                node.contact_count_max.as_ref(),
                "a count: 0 or more",
            ),
        }
    }

    fn part(&mut self, at: &str, key: &str, node: Option<&Text>, otherwise: u32) -> u32 {
        node.map_or(otherwise, |node| self.read(format!("{at}.{key}"), node, otherwise, part))
    }

    /// One of a fixed set of words; the first when absent.
    fn choice<T: Copy>(&mut self, at: &str, key: &str, node: Option<&Text>, words: &[(&str, T)]) -> T {
        let first = words[0].1;
        let Some(node) = node else { return first };
        self.read(format!("{at}.{key}"), node, first, |text| {
            let found = words.iter().find(|(word, _)| *word == text).map(|(_, value)| *value);
            found.ok_or_else(|| {
                let known: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
                format!("`{text}` is none of {}", known.join(", "))
            })
        })
    }
}

fn blank(currency: Currency) -> Contract {
    let stand_in = "no ids are read yet: the caller fills them in";
    Contract {
        contract_id: "ctr_none".parse().expect(stand_in),
        company_id: "cmp_none".parse().expect(stand_in),
        version: 0,
        effective_at: Timestamp(0),
        currency,
        unit: UsageUnit::TalkTime,
        price: Money::zero(currency),
        price_per_ms: Millis::from_secs(60),
        first_increment_ms: Millis(1),
        increment_ms: Millis(1),
        monthly_minimum: Money::zero(currency),
        tariff: None,
        priced_per: PricedPer::default(),
    }
}
