//! Costs that the operator incurs for a company and passes on. Data only; `billing` charges them.

use crate::vocabulary::{Currency, Exact, Money};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PassedCost {
    /// The price of the contract that passes it on, by its name.
    pub price_name: String,
    /// A reference that is unique among the company's costs, such as a carrier's invoice number.
    pub reference: String,
    /// What it was for, in words; may be empty.
    pub description: String,
    /// The amount paid; negative for a refund.
    pub amount: Money,
    /// The rate at which it is charged; `None` when it was paid in the contract's currency.
    pub exchange: Option<ExchangeRate>,
}

/// What one unit of a currency was worth in another one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExchangeRate {
    pub currency: Currency,
    /// In billionths: 913,700,000 for 0.9137.
    pub billionths: i64,
    /// On which day, `YYYY-MM-DD`.
    pub date: String,
}

impl ExchangeRate {
    /// One, in billionths.
    pub const ONE: i64 = 1_000_000_000;
}

impl PassedCost {
    /// The exact amount in the billing currency; `None` when it overflows 128 bits.
    pub fn value(&self) -> Option<Exact> {
        let amount = Exact::from_money(self.amount);
        match &self.exchange {
            None => Some(amount),
            Some(it) => amount.part(it.billionths, ExchangeRate::ONE),
        }
    }

    pub fn charged_in(&self) -> Currency {
        self.exchange.as_ref().map_or(self.amount.currency, |it| it.currency)
    }
}
