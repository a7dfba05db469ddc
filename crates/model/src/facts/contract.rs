//! What a client company pays: one price for one kind of time, or a tariff of several prices. Data only; `billing` applies it.

use super::UsageUnit;
use crate::vocabulary::{CalendarId, CompanyId, ContractId, Currency, Millis, Money, QueueId, Timestamp};

/// What a client company pays.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Contract {
    pub contract_id: ContractId,
    pub company_id: CompanyId,
    /// From 1; a version never changes.
    pub version: u32,
    pub effective_at: Timestamp,
    pub currency: Currency,
    pub unit: UsageUnit,
    /// Price of one `price_per_ms`.
    pub price: Money,
    /// One minute or one hour, in ms.
    pub price_per_ms: Millis,
    /// The least that is charged for one piece of work.
    pub first_increment_ms: Millis,
    /// Time beyond the first increment is rounded up to multiples of this.
    pub increment_ms: Millis,
    /// The least a calendar month costs; zero for none.
    pub monthly_minimum: Money,
    /// Several prices, fees and conditions. When present, the single price above is ignored.
    pub tariff: Option<Box<Tariff>>,
    /// The unit to which per-piece prices, first increments, short-call rules and caps apply.
    pub priced_per: PricedPer,
}

/// How a contact with several agents is priced.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum PricedPer {
    /// Once, with the time of all its agents and its final result.
    #[default]
    Contact,
    /// Each agent's segment alone, with that agent's result.
    Segment,
}

impl Contract {
    /// Its minimum, with one price or with a tariff.
    pub fn minimum(&self) -> Option<Minimum> {
        if let Some(tariff) = &self.tariff {
            return tariff.minimum;
        }
        let amount = self.monthly_minimum;
        let minimum = Minimum { amount, period: MinimumPeriod::Month, prorated: false, after_credits: false };
        (amount.micros > 0).then_some(minimum)
    }

    /// The tariff; for a single-price contract, an equivalent one.
    pub fn as_tariff(&self) -> Tariff {
        if let Some(tariff) = &self.tariff {
            return Tariff::clone(tariff);
        }
        let (measure, activities) = match self.unit {
            UsageUnit::TalkTime => (Measure::ContactTime, vec![Activity::Talk, Activity::Hold]),
            UsageUnit::WorkTime => {
                (Measure::ContactTime, vec![Activity::Talk, Activity::Hold, Activity::WrapUp])
            }
            UsageUnit::SignedInTime => (Measure::TeamTime, Measure::TeamTime.activities()),
        };
        let price = Price {
            activities,
            per_ms: self.price_per_ms,
            simultaneous: Simultaneous::Each,
            steps: Steps { first_ms: self.first_increment_ms, next_ms: self.increment_ms, ..Steps::EXACT },
            ..Price::new(self.unit.as_str(), measure, self.price)
        };
        Tariff { prices: vec![price], minimum: self.minimum(), ..Tariff::default() }
    }
}

/// Several prices, with their fees and conditions.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Tariff {
    /// IANA zone of its months, hours and holidays; the operator's when empty.
    pub time_zone: String,
    /// The prices, each with a name of its own.
    pub prices: Vec<Price>,
    /// Fixed fees: they are charged with or without work.
    pub fees: Vec<Fee>,
    /// Other prices at certain times.
    pub surcharges: Vec<Surcharge>,
    pub surcharges_combined: Combined,
    /// The least that a month or quarter costs.
    pub minimum: Option<Minimum>,
    /// Credits and bonuses for service below or above the SLA terms.
    pub credits: Vec<Credit>,
    /// All credits together take off at most this part of the fees at risk, in hundredths of a percent; zero for no limit.
    pub credit_limit_basis_points: u32,
    /// Whether the top-up to the minimum is among the fees at risk.
    pub credits_include_top_up: bool,
}

impl Tariff {
    /// Whether a price counts the attempts of campaigns or the agents' stand-by for them.
    pub fn prices_campaigns(&self) -> bool {
        self.prices.iter().any(|it| it.measure.of_campaigns() || it.activities.contains(&Activity::StandBy))
    }

    /// Whether both have the same credits and bonuses, under the same conditions.
    pub fn same_credits(&self, other: &Self) -> bool {
        self.credits == other.credits
            && self.credit_limit_basis_points == other.credit_limit_basis_points
            && self.credits_include_top_up == other.credits_include_top_up
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Price {
    /// Its name in the contract; names the invoice lines too.
    pub name: String,
    pub measure: Measure,
    /// The price of one `per_ms` or `per_count`. Ignored for pass-through costs.
    pub price: Money,
    /// The unit of a time price: one minute or one hour.
    pub per_ms: Millis,
    /// The number of pieces that the price is for. Only whole blocks are sold.
    pub per_count: u32,
    /// Only contacts of these queues; all when empty.
    pub queues: Vec<QueueId>,
    /// Only contacts with one of these wrap-up codes; all when empty.
    pub wrap_up_codes: Vec<String>,
    /// Only interpreters of these languages. When empty, those of the languages that no other price names.
    pub languages: Vec<String>,
    /// The activities whose time is charged.
    pub activities: Vec<Activity>,
    /// Whether time on concurrent contacts is charged to each in full, or divided among them.
    pub simultaneous: Simultaneous,
    pub steps: Steps,
    /// This price does not charge this much time at the start of each contact.
    pub after_ms: Millis,
    /// The most time that this price charges per contact; zero for no limit.
    pub length_ms_max: Millis,
    /// Contacts with less time than this are free; zero for none.
    pub short_ms: Millis,
    /// The maximum number of free short contacts a month; zero for no limit.
    pub short_count_max: u32,
    /// The monthly allowance of free time.
    pub free_ms: Millis,
    /// The monthly allowance of free pieces.
    pub free_count: u32,
    /// Prices for higher quantities, in order.
    pub bands: Vec<Band>,
    /// Whether a band's price is for what is within it, or for everything.
    pub band_rule: BandRule,
    /// Whether the monthly allowance counts towards the bands; else they count only what is charged.
    pub bands_count_free: bool,
    /// How work is priced that spans a price change or the end of a month.
    pub boundary: Boundary,
    /// The part of a pass-through amount that is charged, in hundredths of a percent; 11,000 for a mark-up of 10 %.
    pub passed_basis_points: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Measure {
    #[default]
    ContactTime,
    /// The time of the agents in the company's team.
    TeamTime,
    /// The time that callers spent with menus, announcements and music.
    AutomatedTime,
    Contacts,
    /// Contacts with a certain result, such as a sale, by wrap-up code.
    Results,
    /// Digital contacts that an agent served: chats, e-mails and tasks.
    Messages,
    /// Pass-through amounts of money, such as a carrier's bill.
    Passed,
    AgentMessages,
    CustomerMessages,
    BotMessages,
    /// Threads in which an agent replied, each once.
    Conversations,
    /// Calls that the client's own contact centre answered as overflow.
    OverflowCalls,
    /// Attempts of campaigns. The operator's own failures and abandoned calls are free.
    Attempts,
    /// Leads of campaigns, each at its first attempt.
    Leads,
    /// Leads whose person was reached, each once.
    Reached,
    /// Leads with a certain wrap-up code, each once for that code.
    LeadResults,
    /// The time that callers talked to voice bots.
    BotTime,
    /// The time in which interpreters were in conference with callers.
    InterpreterTime,
}

impl Measure {
    /// Every measure, in declaration order.
    pub const ALL: [Measure; 18] = [
        Self::ContactTime,
        Self::TeamTime,
        Self::AutomatedTime,
        Self::Contacts,
        Self::Results,
        Self::Messages,
        Self::Passed,
        Self::AgentMessages,
        Self::CustomerMessages,
        Self::BotMessages,
        Self::Conversations,
        Self::OverflowCalls,
        Self::Attempts,
        Self::Leads,
        Self::Reached,
        Self::LeadResults,
        Self::BotTime,
        Self::InterpreterTime,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ContactTime => "contact_time",
            Self::TeamTime => "team_time",
            Self::AutomatedTime => "automated_time",
            Self::Contacts => "contacts",
            Self::Results => "results",
            Self::Messages => "messages",
            Self::Passed => "passed_costs",
            Self::AgentMessages => "agent_messages",
            Self::CustomerMessages => "customer_messages",
            Self::BotMessages => "bot_messages",
            Self::Conversations => "conversations",
            Self::OverflowCalls => "overflow_calls",
            Self::Attempts => "attempts",
            Self::Leads => "leads",
            Self::Reached => "reached",
            Self::LeadResults => "lead_results",
            Self::BotTime => "bot_time",
            Self::InterpreterTime => "interpreter_time",
        }
    }

    /// Whether it is measured in milliseconds; else in pieces.
    pub const fn timed(self) -> bool {
        matches!(
            self,
            Self::ContactTime | Self::TeamTime | Self::AutomatedTime | Self::BotTime | Self::InterpreterTime
        )
    }

    /// Whether it is counted from the messages of threads, and not from agents' work.
    pub const fn of_threads(self) -> bool {
        matches!(self, Self::AgentMessages | Self::CustomerMessages | Self::BotMessages | Self::Conversations)
    }

    /// Whether it is counted from the attempts of campaigns.
    pub const fn of_campaigns(self) -> bool {
        matches!(self, Self::Attempts | Self::Leads | Self::Reached | Self::LeadResults)
    }

    /// The activities that are charged when the contract names none.
    pub fn activities(self) -> Vec<Activity> {
        match self {
            Self::ContactTime => {
                vec![Activity::Talk, Activity::Hold, Activity::Consultation, Activity::WrapUp]
            }
            Self::TeamTime => Activity::ALL
                .into_iter()
                .filter(|it| {
                    !matches!(
                        it,
                        Activity::Automated
                            | Activity::Lost
                            | Activity::Outside
                            | Activity::Overflow
                            | Activity::StandBy
                            | Activity::Bot
                            | Activity::Interpreter
                    )
                })
                .collect(),
            Self::AutomatedTime => vec![Activity::Automated],
            Self::BotTime => vec![Activity::Bot],
            Self::InterpreterTime => vec![Activity::Interpreter],
            Self::OverflowCalls => vec![Activity::Overflow],
            _ => Vec::new(),
        }
    }
}

/// How a span of time was spent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Activity {
    Ring,
    /// Caller and agent heard each other.
    Talk,
    Hold,
    /// The agent consulted a colleague or an external number while the caller was on hold.
    Consultation,
    /// The agent worked on it after the caller had left.
    WrapUp,
    /// The caller talked to an external number.
    Outside,
    /// IVR menus, announcements, music on hold.
    Automated,
    /// The media node was lost, and the conversation with it.
    Lost,
    /// The agent waited for contacts.
    Idle,
    Paused,
    /// The caller talked to the client's own contact centre, as overflow.
    Overflow,
    /// The agent waited on an open line for a campaign's next call. In a session this time is idle.
    StandBy,
    /// The caller talked to a voice bot.
    Bot,
    /// An interpreter was in conference with the caller.
    Interpreter,
}

impl Activity {
    /// Every activity, in declaration order.
    pub const ALL: [Activity; 14] = [
        Self::Ring,
        Self::Talk,
        Self::Hold,
        Self::Consultation,
        Self::WrapUp,
        Self::Outside,
        Self::Automated,
        Self::Lost,
        Self::Idle,
        Self::Paused,
        Self::Overflow,
        Self::StandBy,
        Self::Bot,
        Self::Interpreter,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ring => "ring",
            Self::Talk => "talk",
            Self::Hold => "hold",
            Self::Consultation => "consultation",
            Self::WrapUp => "wrap_up",
            Self::Outside => "outside",
            Self::Automated => "automated",
            Self::Lost => "lost",
            Self::Idle => "idle",
            Self::Paused => "paused",
            Self::Overflow => "overflow",
            Self::StandBy => "stand_by",
            Self::Bot => "bot",
            Self::Interpreter => "interpreter",
        }
    }
}

/// How an agent's time on concurrent contacts is charged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Simultaneous {
    /// One second, divided among the contacts.
    #[default]
    Shared,
    /// One second for each of the contacts.
    Each,
}

/// How the time of one piece of work is rounded: what telecoms write as `30/6` is `first` 30 s, `next` 6 s.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Steps {
    /// The least that is charged.
    pub first_ms: Millis,
    /// Time beyond `first_ms` is rounded to multiples of this.
    pub next_ms: Millis,
    /// Up, or to the nearest.
    pub rounding: Rounding,
    /// How fractions of a second are treated before rounding.
    pub seconds: Seconds,
}

impl Steps {
    /// To the millisecond.
    pub const EXACT: Steps =
        Steps { first_ms: Millis(1), next_ms: Millis(1), rounding: Rounding::Up, seconds: Seconds::Kept };
}

impl Default for Steps {
    fn default() -> Self {
        Self::EXACT
    }
}

/// In which direction time is rounded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Rounding {
    #[default]
    Up,
    /// To the nearest; halves round up.
    Nearest,
}

/// How fractions of a second are treated before rounding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Seconds {
    /// They count: 60.4 s are more than a minute.
    #[default]
    Kept,
    /// They are dropped: 60.4 s are 60 s.
    Down,
    /// They make a whole second: 60.4 s are 61 s.
    Up,
}

/// A different price above a threshold quantity.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Band {
    pub above_ms: Millis,
    pub above_count: u32,
    /// What one `per_ms` or `per_count` costs in it.
    pub price: Money,
    /// A flat fee, due once when the band is reached.
    pub flat: Money,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum BandRule {
    /// For what is within the band.
    #[default]
    Graduated,
    /// For everything, when the month ends in the band.
    Volume,
}

/// How work is priced that spans a price change or the end of a month.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Boundary {
    /// Split at the boundary: each part has its own price and month.
    #[default]
    Split,
    /// Not split: the start decides the price and month.
    Start,
}

/// A fixed fee: it is charged for every month of the contract, or once, with or without work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fee {
    pub name: String,
    pub price: Money,
    /// How many: seats, teams, lines.
    pub unit_count: u32,
    pub due: Due,
    /// Whether a partial month is prorated by calendar days.
    pub prorated: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Due {
    #[default]
    Monthly,
    /// Once, in the month in which the first version begins.
    Once,
}

/// Another price at certain times.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Surcharge {
    pub name: String,
    /// What is added, in hundredths of a percent; negative for a discount.
    pub basis_points: i32,
    /// Only in these hours of the week; at any hour when empty.
    pub hours: Vec<SurchargeHours>,
    /// Only on these days, `YYYY-MM-DD`, and on the closed days of the calendar; on any day when there is neither.
    pub dates: Vec<String>,
    pub calendar_id: Option<CalendarId>,
}

/// Hours of a weekday in local time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SurchargeHours {
    /// 1 = Monday … 7 = Sunday (ISO 8601).
    pub weekday: u8,
    /// Minutes after local midnight, inclusive.
    pub from_minute: u16,
    /// Minutes after local midnight, exclusive, at most 1440.
    pub to_minute: u16,
}

/// How overlapping surcharges combine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Combined {
    #[default]
    Highest,
    /// They add up: 25 % and 50 % make 75 %.
    Added,
}

/// The least that a period costs, over all prices and fees.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Minimum {
    pub amount: Money,
    pub period: MinimumPeriod,
    /// Whether a partial period is prorated by calendar days.
    pub prorated: bool,
    /// Whether credits and bonuses are applied before the minimum, so that a credit cannot take the sum below it.
    pub after_credits: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum MinimumPeriod {
    #[default]
    Month,
    /// Each calendar quarter; the shortfall is due with its last month.
    Quarter,
}

/// A credit or bonus for service below or above an SLA term.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Credit {
    /// The name of the company's term.
    pub term: String,
    /// Whether it is a bonus for service above the target; else it is a credit for service below it.
    pub bonus: bool,
    /// For each percentage point, this part of the fees at risk, in hundredths of a percent.
    pub point_basis_points: u32,
    /// Whether only whole points count.
    pub whole_points: bool,
    /// The prices at risk, by name; all prices when empty.
    pub prices: Vec<String>,
    /// At most this part of the fees at risk, in hundredths of a percent; zero for no limit.
    pub limit_basis_points: u32,
    /// Does not apply in a month with more contacts than this, such as when volume exceeds the forecast; zero for no limit.
    pub contact_count_max: u32,
}

impl Price {
    /// A price with defaults: time is charged to the millisecond and nothing is free.
    pub fn new(name: &str, measure: Measure, price: Money) -> Self {
        Self {
            name: name.to_owned(),
            measure,
            price,
            per_ms: Millis(60_000),
            per_count: 1,
            queues: Vec::new(),
            wrap_up_codes: Vec::new(),
            languages: Vec::new(),
            activities: measure.activities(),
            simultaneous: Simultaneous::default(),
            steps: Steps::EXACT,
            after_ms: Millis::ZERO,
            length_ms_max: Millis::ZERO,
            short_ms: Millis::ZERO,
            short_count_max: 0,
            free_ms: Millis::ZERO,
            free_count: 0,
            bands: Vec::new(),
            band_rule: BandRule::default(),
            bands_count_free: false,
            boundary: Boundary::default(),
            passed_basis_points: 10_000,
        }
    }

    /// How much the price is for, in milliseconds or pieces; at least 1.
    pub fn per(&self) -> i64 {
        if self.measure.timed() { self.per_ms.0.max(1) } else { i64::from(self.per_count.max(1)) }
    }

    /// What is free each month, in milliseconds or pieces.
    pub fn free(&self) -> i64 {
        if self.measure.timed() { self.free_ms.0.max(0) } else { i64::from(self.free_count) }
    }

    /// A band's threshold, in milliseconds or pieces.
    pub fn above(&self, band: &Band) -> i64 {
        if self.measure.timed() { band.above_ms.0.max(0) } else { i64::from(band.above_count) }
    }
}
