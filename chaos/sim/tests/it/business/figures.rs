//! The form in which the oracle and the product state their results, and the first difference between two of them.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

use trunkline_model::vocabulary::{OfferId, Timestamp};

use super::centre::{Agent, Company, Queue};
use super::cluster::setup::MONTH_END;
use super::story::Secs;

#[derive(Debug, Default)]
pub struct Figures {
    pub slices: Vec<Slice>,
    /// A figure that is missing is zero.
    numbers: BTreeMap<(Subject, &'static str), i64>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Slice {
    pub from: Timestamp,
    pub agent: Agent,
    /// `None` between contacts.
    pub offer: Option<SliceOffer>,
    pub to: Timestamp,
    /// As `docs/reference/work-time.md` names it.
    pub activity: &'static str,
    /// The slice's turn, and how many take turns; `None` without a share of the agent.
    pub share: Option<(i64, i64)>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SliceOffer {
    pub offer_id: OfferId,
    /// The contact's place in the story; `None` for a stand-by.
    pub contact: Option<usize>,
    pub company: Company,
    pub queue: Queue,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Month {
    March,
    April,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    /// Of a company, or of one of its queues.
    Report(Company, Option<Queue>),
    /// Margins are computed from these rows.
    AgentTime(Agent, Month, Option<Company>),
    ContactTime(Agent, Month, Company),
    InvoiceLine(Month, String),
    Account(Company, Month),
    Statement(Company),
}

impl Month {
    pub const ALL: [Self; 2] = [Self::March, Self::April];

    pub fn of(at: Timestamp) -> Self {
        if at < MONTH_END { Self::March } else { Self::April }
    }
}

impl Figures {
    pub fn add(&mut self, subject: Subject, name: &'static str, value: i64) {
        *self.numbers.entry((subject, name)).or_default() += value;
    }

    /// Sorts the slices, and joins those that continue each other.
    pub fn set_slices(&mut self, mut slices: Vec<Slice>) {
        slices.sort_by(|one, other| {
            (one.agent, &one.offer, one.from).cmp(&(other.agent, &other.offer, other.from))
        });
        slices.dedup_by(|next, last| {
            let continues = *next == Slice { from: last.to, to: next.to, ..last.clone() };
            if continues {
                last.to = next.to;
            }
            continues
        });
        slices.sort();
        self.slices = slices;
    }

    /// The first result of the product that differs from these.
    pub fn first_difference(&self, product: &Self) -> Option<String> {
        let lacking =
            |one: &Self, other: &Self| one.slices.iter().find(|it| !other.slices.contains(it)).cloned();
        if self.slices != product.slices {
            let [script, product] = [lacking(self, product), lacking(product, self)]
                .map(|it| it.map_or("nothing more".to_owned(), |it| it.to_string()));
            return Some(format!("slices: the script has {script}; the product has {product}"));
        }
        let keys = self.numbers.keys().chain(product.numbers.keys());
        let value = |of: &Self, key| of.numbers.get(key).copied().unwrap_or(0);
        let key @ (subject, name) = keys.filter(|it| value(self, it) != value(product, it)).min()?;
        Some(format!(
            "{subject}: {name} is {} by the script, and {} in the product",
            value(self, key),
            value(product, key)
        ))
    }
}

impl Display for Slice {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:?} in {} from {} to {}",
            self.agent,
            self.activity,
            Secs::at(self.from),
            Secs::at(self.to)
        )?;
        let Some(SliceOffer { contact, company, queue, .. }) = &self.offer else { return Ok(()) };
        if let Some(contact) = contact {
            write!(f, " with contact {}", contact + 1)?;
        }
        write!(f, " for {queue:?} of {company:?}")?;
        match self.share {
            None => write!(f, ", without a share"),
            Some((_, 1)) => Ok(()),
            Some((turn, count)) => write!(f, ", as number {} of {count} at once", turn + 1),
        }
    }
}

impl Display for Subject {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Report(company, None) => write!(f, "report of {company:?}"),
            Self::Report(_, Some(queue)) => write!(f, "report of the queue {queue:?}"),
            Self::AgentTime(agent, month, None) => {
                write!(f, "timesheet of {agent:?} in {month:?}, between contacts")
            }
            Self::AgentTime(agent, month, Some(company)) => {
                write!(f, "timesheet of {agent:?} in {month:?}, agent time for {company:?}")
            }
            Self::ContactTime(agent, month, company) => {
                write!(f, "timesheet of {agent:?} in {month:?}, contact time for {company:?}")
            }
            Self::InvoiceLine(month, line_id) => write!(f, "invoice line {line_id} of {month:?}"),
            Self::Account(company, month) => write!(f, "account of {company:?} for {month:?}"),
            Self::Statement(company) => write!(f, "reconciliation of {company:?}"),
        }
    }
}
