//! The script of a story, and its prose. Episodes are independent: any subset of them is a story too.

use std::fmt::{self, Display, Formatter};

use trunkline_model::facts::Activity;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::centre::{Agent, Company, Queue};
use super::cluster::setup::MONTH_END;

/// Every agent signs in at this time.
pub const BEGINS_AT: Timestamp = Timestamp(MONTH_END.0 - 75_000);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Story {
    /// Decides the order in which reporting and billing read the logs.
    pub seed: u64,
    /// The first version of each company's contract.
    pub contracts: [Pricing; Company::ALL.len()],
    /// Each with its time since [`BEGINS_AT`], in that order.
    pub episodes: Vec<(Millis, Episode)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Episode {
    Contact(Queue, Origin, Handling),
    Pause(Agent, Millis),
    /// The media node is away for this long. Its next run takes calls over if it starts soon enough.
    NodeCrash(Millis),
    ProcessDown(Millis),
    DeadDesktop(Agent, Millis),
    /// The cluster is lost, and comes back after this time from a backup of its logs.
    Restore(Millis),
    /// The threads of a company's customers are erased.
    Erasure(Company),
    NewVersion(Company, Pricing),
    /// It takes place after both months are invoiced.
    Account(Company, AccountStep),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// A call, a chat or an e-mail, by the channel of its queue. The customer gives up a wait after `patience`.
    Inbound {
        patience: Millis,
        first_offer: FirstOffer,
    },
    /// The caller asks for a callback at once.
    Callback(CustomerPhone),
    Outbound(Agent, CustomerPhone),
    Campaign(CustomerPhone),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FirstOffer {
    Answered,
    Declined,
    Missed,
}

/// What a customer's phone does with the first call to it. It answers any later one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CustomerPhone {
    pub ring: Millis,
    pub answers: bool,
}

/// What the agents of a contact do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handling {
    /// The time that each agent takes to answer.
    pub ring: Millis,
    /// The conversation before each step, and before the end.
    pub talk: Millis,
    pub steps: Vec<Step>,
    pub agent_ends: bool,
    /// The time that each agent needs for wrap-up. The queue's timer may end it before.
    pub wrap_up: Millis,
    /// Whether the agents choose the wrap-up code of a sale.
    pub sale: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    Hold(Millis),
    BlindTransfer(Target),
    Consult(Consultation),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    Colleague,
    /// The company's queue of experts.
    Experts,
    External,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Consultation {
    pub target: Target,
    pub talk: Millis,
    pub conference: Option<Millis>,
    pub end: ConsultationEnd,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConsultationEnd {
    TakeBack,
    WarmTransfer,
    CallerHangsUp,
}

/// A version of a contract.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pricing {
    pub model: PriceModel,
    pub minute_cents: i64,
    /// The first increment and the further ones.
    pub increments: (Millis, Millis),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PriceModel {
    TalkTime,
    WorkTime,
    /// Minutes, at twice the price in the queue of experts; and prices for contacts, sales and the time of the company's team.
    Tariff {
        counts: &'static [Activity],
        shared: bool,
    },
}

/// Each concerns both invoices of the company.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountStep {
    /// The company disputes the dearest contact of an invoice, and the operator grants all that it may.
    Dispute,
    /// The same, but the operator cancels and reissues the invoice before answering.
    DisputeAcrossReissue,
    Reissue,
    Payment,
}

impl Story {
    /// The versions of a company's contract, each with its start.
    pub fn versions(&self, company: Company) -> Vec<(Timestamp, Pricing)> {
        let later = self.episodes.iter().filter_map(|(after, episode)| match episode {
            Episode::NewVersion(of, pricing) if *of == company => Some((BEGINS_AT + *after, *pricing)),
            _ => None,
        });
        [(Timestamp(0), self.contracts[company as usize])].into_iter().chain(later).collect()
    }
}

/// A span in seconds, or an instant as the seconds since the story began.
pub struct Secs(pub Millis);

impl Secs {
    pub fn at(at: Timestamp) -> Self {
        Self(at.since(BEGINS_AT))
    }
}

impl Display for Secs {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{} s", self.0.0 as f64 / 1_000.0)
    }
}

impl Display for Story {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "The agents sign in at 0 s, and March ends at {}.", Secs::at(MONTH_END))?;
        for (company, pricing) in Company::ALL.into_iter().zip(self.contracts) {
            writeln!(f, "{company:?} pays {pricing}.")?;
        }
        let mut contact_count = 0;
        for (after, episode) in &self.episodes {
            match episode {
                Episode::Account(..) => write!(f, "In May ")?,
                _ => write!(f, "At {} ", Secs(*after))?,
            }
            if let Episode::Contact(..) = episode {
                contact_count += 1;
                write!(f, "contact {contact_count} begins: ")?;
            }
            writeln!(f, "{episode}.")?;
        }
        Ok(())
    }
}

impl Display for Episode {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Contact(queue, origin, handling) => {
                write!(f, "in the queue {queue:?} of {:?}, {origin}. {handling}", queue.company())
            }
            Self::Pause(agent, span) => {
                write!(f, "{agent:?} asks for a pause that ends {} later", Secs(*span))
            }
            Self::NodeCrash(span) => write!(f, "the media node crashes, and starts {} later", Secs(*span)),
            Self::ProcessDown(span) => write!(f, "the whole process is down for {}", Secs(*span)),
            Self::DeadDesktop(agent, span) => write!(f, "{agent:?}'s desktop is dead for {}", Secs(*span)),
            Self::Restore(span) => write!(f, "the cluster is lost, and restored {} later", Secs(*span)),
            Self::Erasure(company) => write!(f, "the threads of {company:?} are erased"),
            Self::NewVersion(company, pricing) => write!(f, "{company:?} begins to pay {pricing}"),
            Self::Account(company, step) => {
                let what = match step {
                    AccountStep::Dispute => "disputes the dearest contact of each invoice, and is granted it",
                    AccountStep::DisputeAcrossReissue => {
                        "disputes the dearest contact of each invoice, and is granted it after a reissue"
                    }
                    AccountStep::Reissue => "has its invoices cancelled and reissued",
                    AccountStep::Payment => "pays its invoices",
                };
                write!(f, "{company:?} {what}")
            }
        }
    }
}

impl Display for Origin {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Inbound { patience, first_offer } => {
                write!(f, "a customer waits for up to {}", Secs(*patience))?;
                match first_offer {
                    FirstOffer::Answered => Ok(()),
                    FirstOffer::Declined => write!(f, ", and the first agent declines"),
                    FirstOffer::Missed => write!(f, ", and the first agent does not answer"),
                }
            }
            Self::Callback(phone) => write!(f, "a caller asks for a callback, {phone}"),
            Self::Outbound(agent, phone) => write!(f, "{agent:?} calls a customer, {phone}"),
            Self::Campaign(phone) => write!(f, "the campaign gets a lead, {phone}"),
        }
    }
}

impl Display for CustomerPhone {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "whose phone {} after {}",
            if self.answers { "answers" } else { "is busy" },
            Secs(self.ring)
        )
    }
}

impl Display for Handling {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "Agents answer after {}", Secs(self.ring))?;
        for step in &self.steps {
            write!(f, "; after {} the agent {step}", Secs(self.talk))?;
        }
        let by = if self.agent_ends { "agent" } else { "customer" };
        write!(f, "; after {} the {by} ends it. Wrap-up takes {}", Secs(self.talk), Secs(self.wrap_up))?;
        if self.sale { write!(f, ", and records a sale") } else { Ok(()) }
    }
}

impl Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Hold(span) => write!(f, "holds the caller for {}", Secs(*span)),
            Self::BlindTransfer(target) => write!(f, "makes a blind transfer to {target}"),
            Self::Consult(Consultation { target, talk, conference, end }) => {
                write!(f, "consults {target} for {}, ", Secs(*talk))?;
                if let Some(span) = conference {
                    write!(f, "has a conference of {}, ", Secs(*span))?;
                }
                f.write_str(match end {
                    ConsultationEnd::TakeBack => "and takes the caller back",
                    ConsultationEnd::WarmTransfer => "and completes a warm transfer",
                    ConsultationEnd::CallerHangsUp => "and the caller hangs up",
                })
            }
        }
    }
}

impl Display for Target {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Colleague => "a colleague",
            Self::Experts => "the queue of experts",
            Self::External => "an external number",
        })
    }
}

impl Display for Pricing {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (first, next) = self.increments;
        write!(f, "{} cents a minute, in steps of {} and {}, ", self.minute_cents, Secs(first), Secs(next))?;
        match self.model {
            PriceModel::TalkTime => write!(f, "for talk time"),
            PriceModel::WorkTime => write!(f, "for work time"),
            PriceModel::Tariff { counts, shared } => {
                write!(f, "by a tariff for the {} time of {counts:?}", if shared { "shared" } else { "full" })
            }
        }
    }
}
