//! The SLA terms that a company agreed on with the operator. Reports compare them with what happened.

use super::{CalendarId, Millis, QueueId};

/// One agreed term, as *80 % answered within 20 seconds, each month*.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Term {
    /// What the contract calls it; unique within the company.
    pub name: String,
    pub metric: TermMetric,
    /// What was agreed, in hundredths of a percent, when the metric is a share.
    pub target_basis_points: u32,
    /// What was agreed, when the metric is a time.
    pub target_ms: Millis,
    pub period: TermPeriod,
    /// The queues it is about; all of the company when empty.
    pub queues: Vec<QueueId>,
    /// Which visits were served in time, for the metrics that need it.
    pub service_level: ServiceLevel,
    /// Of [`TermMetric::IntervalsKept`]: the service level that a quarter-hour must reach, in hundredths of a percent.
    pub interval_basis_points: u32,
    /// Only visits that began within these hours count; always when absent.
    pub calendar_id: Option<CalendarId>,
    /// The quarter-hour, day and month that a visit counts in.
    pub counted_when: CountedWhen,
}

impl Term {
    /// A term with defaults: all queues, all hours, the usual definition and no target.
    pub fn new(name: &str, metric: TermMetric, period: TermPeriod) -> Self {
        Self {
            name: name.to_owned(),
            metric,
            target_basis_points: 0,
            target_ms: Millis::ZERO,
            period,
            queues: Vec::new(),
            service_level: ServiceLevel::DEFAULT,
            interval_basis_points: 0,
            calendar_id: None,
            counted_when: CountedWhen::Entered,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TermMetric {
    /// The share of visits that were served in time.
    ServiceLevel,
    /// The share of quarter-hours with visits in which the service level was reached.
    IntervalsKept,
    /// The share of visits that the caller ended.
    Abandonment,
    AverageSpeedOfAnswer,
    /// The mean time that an agent spent on an answered visit: talk, hold and wrap-up.
    AverageHandlingTime,
    LongestWait,
    /// The share of contacts whose first message an agent answered within the threshold.
    FirstResponseInTime,
    /// The share of customers' later messages that an agent answered within the threshold.
    NextResponseInTime,
    /// The share of digital contacts that were completed within the threshold.
    ResolutionInTime,
    /// The mean time until an agent's first reply.
    AverageFirstResponseTime,
    /// The mean time until an agent's later replies.
    AverageNextResponseTime,
    /// The mean time until a digital contact is completed.
    AverageResolutionTime,
    /// The share of chats and e-mails among calls, chats and e-mails.
    DigitalShare,
    /// The mean score of sampled evaluations.
    QualityScore,
    /// The share of sampled contacts without a customer-critical error.
    CustomerAccuracy,
    /// The share of sampled contacts without a business-critical error.
    BusinessAccuracy,
    /// The share of sampled contacts without a compliance-critical error.
    ComplianceAccuracy,
    /// The share of ratings of 4 and 5, on a scale of 1 to 5.
    Csat,
    /// The share of ratings of 9 and 10 less that of 0 to 6. As a term, a negative one counts as zero.
    Nps,
    /// The share of served contacts after which the customer did not come back within 7 days.
    FirstContactResolution,
}

impl TermMetric {
    /// Every metric, in declaration order.
    pub const ALL: [TermMetric; 20] = [
        Self::ServiceLevel,
        Self::IntervalsKept,
        Self::Abandonment,
        Self::AverageSpeedOfAnswer,
        Self::AverageHandlingTime,
        Self::LongestWait,
        Self::FirstResponseInTime,
        Self::NextResponseInTime,
        Self::ResolutionInTime,
        Self::AverageFirstResponseTime,
        Self::AverageNextResponseTime,
        Self::AverageResolutionTime,
        Self::DigitalShare,
        Self::QualityScore,
        Self::CustomerAccuracy,
        Self::BusinessAccuracy,
        Self::ComplianceAccuracy,
        Self::Csat,
        Self::Nps,
        Self::FirstContactResolution,
    ];

    /// The word used in documents and reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ServiceLevel => "service_level",
            Self::IntervalsKept => "intervals_kept",
            Self::Abandonment => "abandonment",
            Self::AverageSpeedOfAnswer => "average_speed_of_answer",
            Self::AverageHandlingTime => "average_handling_time",
            Self::LongestWait => "longest_wait",
            Self::FirstResponseInTime => "first_response_in_time",
            Self::NextResponseInTime => "next_response_in_time",
            Self::ResolutionInTime => "resolution_in_time",
            Self::AverageFirstResponseTime => "average_first_response_time",
            Self::AverageNextResponseTime => "average_next_response_time",
            Self::AverageResolutionTime => "average_resolution_time",
            Self::DigitalShare => "digital_share",
            Self::QualityScore => "quality_score",
            Self::CustomerAccuracy => "customer_accuracy",
            Self::BusinessAccuracy => "business_accuracy",
            Self::ComplianceAccuracy => "compliance_accuracy",
            Self::Csat => "csat",
            Self::Nps => "nps",
            Self::FirstContactResolution => "first_contact_resolution",
        }
    }

    /// Whether it is a share; else it is a time.
    pub const fn share(self) -> bool {
        self.more_is_better() || matches!(self, Self::Abandonment)
    }

    /// Whether more is better: the target is then a minimum, else a maximum.
    pub const fn more_is_better(self) -> bool {
        self.has_threshold() || self.of_quality() || matches!(self, Self::DigitalShare)
    }

    /// Whether the service quality measures it, and not reporting.
    pub const fn of_quality(self) -> bool {
        self.of_evaluations() || matches!(self, Self::Csat | Self::Nps | Self::FirstContactResolution)
    }

    pub const fn of_evaluations(self) -> bool {
        matches!(
            self,
            Self::QualityScore | Self::CustomerAccuracy | Self::BusinessAccuracy | Self::ComplianceAccuracy
        )
    }

    /// Whether it is the share of something that happened within a threshold.
    pub const fn has_threshold(self) -> bool {
        matches!(
            self,
            Self::ServiceLevel
                | Self::IntervalsKept
                | Self::FirstResponseInTime
                | Self::NextResponseInTime
                | Self::ResolutionInTime
        )
    }

    /// The response time that it is about, if any.
    pub const fn response(self) -> Option<ResponseKind> {
        match self {
            Self::FirstResponseInTime | Self::AverageFirstResponseTime => Some(ResponseKind::First),
            Self::NextResponseInTime | Self::AverageNextResponseTime => Some(ResponseKind::Next),
            Self::ResolutionInTime | Self::AverageResolutionTime => Some(ResponseKind::Resolution),
            _ => None,
        }
    }
}

/// What the customer of a digital contact waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ResponseKind {
    First,
    Next,
    Resolution,
}

impl ResponseKind {
    /// Every kind. Stored rows hold a position in this list, so new kinds go at the end.
    pub const ALL: [Self; 3] = [Self::First, Self::Next, Self::Resolution];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::First => "first_response",
            Self::Next => "next_response",
            Self::Resolution => "resolution",
        }
    }
}

/// The calendar period over which a term is measured, in the operator's time zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TermPeriod {
    Day,
    /// Each week, from Monday.
    Week,
    Month,
    Quarter,
}

impl TermPeriod {
    /// Every period, in declaration order.
    pub const ALL: [TermPeriod; 4] = [Self::Day, Self::Week, Self::Month, Self::Quarter];

    /// The word used in documents and reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Day => "day",
            Self::Week => "week",
            Self::Month => "month",
            Self::Quarter => "quarter",
        }
    }
}

/// The instant that decides in which period a visit counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CountedWhen {
    /// When it came to the queue, as forecasts and Erlang formulas need it.
    Entered,
    /// When its wait ended.
    Left,
    /// When its contact ended.
    Ended,
}

impl CountedWhen {
    /// Every instant, in declaration order.
    pub const ALL: [CountedWhen; 3] = [Self::Entered, Self::Left, Self::Ended];

    /// The word used in documents and reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Entered => "entered",
            Self::Left => "left",
            Self::Ended => "ended",
        }
    }
}

/// How visits without an answer enter the service level.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Treatment {
    /// They don't count.
    Ignored,
    /// They count as not served in time.
    Missed,
    /// They count as not served in time when they ended after the threshold, else not at all.
    MissedAfter,
    /// They count as served in time when they ended within the threshold, else as not.
    KeptWithin,
}

impl Treatment {
    /// Every treatment, in declaration order.
    pub const ALL: [Treatment; 4] = [Self::Ignored, Self::Missed, Self::MissedAfter, Self::KeptWithin];

    /// The word used in documents and reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ignored => "ignored",
            Self::Missed => "missed",
            Self::MissedAfter => "missed_after",
            Self::KeptWithin => "kept_within",
        }
    }
}

/// A definition of service level: an answer within the threshold is served in time, a later one is not, and for all other visits the
/// definition says how they count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServiceLevel {
    /// The longest wait that is in time; zero for the threshold of the queue or company.
    pub threshold_ms: Millis,
    /// Callers who gave up sooner than this don't count; zero when all do.
    pub short_ms: Millis,
    pub abandons: Treatment,
    /// The treatment of contacts that left the queue without an agent, except for a callback.
    pub flow_outs: Treatment,
    pub callbacks: Treatment,
}

impl ServiceLevel {
    /// The default formula of reports, unless a contract has its own. It is Genesys Cloud's: it counts abandoned calls, but not
    /// those that the plan sent elsewhere.
    pub const DEFAULT: ServiceLevel = Self::of(Treatment::Missed, Treatment::Ignored, Treatment::Ignored);

    const fn of(abandons: Treatment, flow_outs: Treatment, callbacks: Treatment) -> Self {
        Self { threshold_ms: Millis::ZERO, short_ms: Millis::ZERO, abandons, flow_outs, callbacks }
    }

    /// The definitions of other products, by the names that documents use. `reporting::Formula` has the formulas and their sources.
    pub const PRESETS: [(&'static str, ServiceLevel); 11] = {
        use Treatment::{Ignored, KeptWithin, Missed, MissedAfter};
        [
            ("asterisk_perf", Self::of(Ignored, Ignored, Ignored)),
            ("asterisk_perf2", Self::of(KeptWithin, Ignored, Ignored)),
            ("cisco_ignored", Self::of(MissedAfter, MissedAfter, MissedAfter)),
            ("cisco_negative", Self::of(Missed, MissedAfter, MissedAfter)),
            ("cisco_positive", Self::of(KeptWithin, MissedAfter, MissedAfter)),
            ("genesys", Self::DEFAULT),
            ("genesys_no_short", Self { short_ms: Millis::from_secs(5), ..Self::DEFAULT }),
            ("genesys_flow_outs", Self::of(Missed, Missed, Ignored)),
            ("genesys_no_abandons", Self::of(Ignored, Ignored, Ignored)),
            ("amazon_connect", Self::of(KeptWithin, Missed, KeptWithin)),
            ("of_entered", Self::of(Missed, Missed, Missed)),
        ]
    };

    pub fn preset(name: &str) -> Option<Self> {
        Self::PRESETS.iter().find(|(known, _)| *known == name).map(|(_, definition)| *definition)
    }

    /// The first preset that counts the same visits in the same way, whatever the threshold; `own` when none does.
    pub fn name(&self) -> &'static str {
        let same = |it: &&(&str, Self)| Self { threshold_ms: self.threshold_ms, ..it.1 } == *self;
        Self::PRESETS.iter().find(same).map_or("own", |(name, _)| *name)
    }
}
