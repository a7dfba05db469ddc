//! Trunks to the telephone network, with number formats, call rules and time zones.

use crate::vocabulary::{DialPlan, Millis, PhoneNumber, TrunkId};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trunk {
    pub trunk_id: TrunkId,
    /// Where it takes calls, as `sip.example.net:5060`; over TCP with `;transport=tcp`, over TLS with `;transport=tls`.
    pub address: String,
    /// The number shown to the called party. When absent, the caller's number; on a call to the caller, the number that the
    /// caller had dialled.
    pub caller_id: Option<PhoneNumber>,
    /// How the trunk writes numbers; in E.164 form when absent.
    pub number_plan: Option<NumberPlan>,
    /// The name of the account at the carrier; empty when the carrier asks for no password.
    pub user: String,
    /// Whether the carrier sends calls to the address from which the account registers.
    pub registers: bool,
    /// The number that an inbound call counts for when the carrier sends it to the account, or to no number.
    pub number: Option<PhoneNumber>,
    /// How many calls it gets, in proportion to the other trunks. Those with zero are tried last, in their order.
    pub weight: u32,
    /// How many calls the carrier allows at once; zero for no limit.
    pub line_count: u32,
    /// How many of those lines campaigns leave to other calls.
    pub inbound_line_count: u32,
    /// How many calls campaigns may begin in a second; zero for no limit.
    pub per_second_count: u32,
}

impl Trunk {
    /// A trunk that takes calls at `address`, without an account.
    pub fn new(trunk_id: TrunkId, address: String) -> Self {
        Self {
            trunk_id,
            address,
            caller_id: None,
            number_plan: None,
            user: String::new(),
            registers: false,
            number: None,
            weight: 0,
            line_count: 0,
            inbound_line_count: 0,
            per_second_count: 0,
        }
    }

    pub fn limited(&self) -> bool {
        self.line_count > 0 || self.per_second_count > 0
    }
}

/// How a trunk writes telephone numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NumberPlan {
    /// The country code, digits only.
    pub country: String,
    /// The prefix before an area code; empty if there is none.
    pub national_prefix: String,
    /// The prefix before a country code.
    pub international_prefix: String,
    /// Whether numbers of the country are sent in its national form. All others have the international prefix then.
    pub national: bool,
    /// Rewrites of numbers from the trunk, applied before parsing. The first match wins.
    pub incoming: Vec<Rewrite>,
    /// Rewrites of numbers sent to the trunk. The first match wins.
    pub outgoing: Vec<Rewrite>,
}

impl NumberPlan {
    pub fn dial_plan(&self) -> DialPlan {
        DialPlan::configured(&self.country, &self.national_prefix, &self.international_prefix)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rewrite {
    pub from: String,
    pub to: String,
}

/// Allows or bars the numbers with a prefix.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallRule {
    /// How they begin: `+` and digits. The longest that fits a number counts.
    pub prefix: String,
    pub allowed: bool,
}

/// What bounds the cost of toll fraud. Zero stands for the value of [`CallLimits::DEFAULT`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CallLimits {
    /// How many external numbers one agent may dial in a day.
    pub agent_count_max: u32,
    /// How often one number may be dialled for a company in a day, unless the configuration names it.
    pub number_count_max: u32,
    /// How long a caller may talk to an external number without an agent.
    pub external_ms_max: Millis,
}

impl CallLimits {
    pub const DEFAULT: Self =
        Self { agent_count_max: 500, number_count_max: 100, external_ms_max: Millis(7_200_000) };

    #[must_use]
    pub fn or_default(self) -> Self {
        fn or<T: Default + PartialEq>(own: T, default: T) -> T {
            if own == T::default() { default } else { own }
        }
        Self {
            agent_count_max: or(self.agent_count_max, Self::DEFAULT.agent_count_max),
            number_count_max: or(self.number_count_max, Self::DEFAULT.number_count_max),
            external_ms_max: or(self.external_ms_max, Self::DEFAULT.external_ms_max),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NumberZone {
    /// How they begin: `+` and digits. The longest that fits a number counts.
    pub prefix: String,
    /// IANA.
    pub time_zone: String,
}

/// Lets anonymous visitors call a flow from their browsers.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CallButton {
    /// The sites that may show the button in a frame, as `https://shop.example`. Any site may link to it.
    pub origins: Vec<String>,
    /// How many visitors may call at the same time; zero for [`CallButton::CALL_COUNT_DEFAULT`].
    pub call_count_max: u32,
    /// Whether the flow may lead visitors to an external number, which costs the operator money.
    pub external: bool,
}

impl CallButton {
    /// The limit of a button that states none.
    pub const CALL_COUNT_DEFAULT: u32 = 20;

    /// How many visitors may call at the same time.
    pub fn call_limit(&self) -> u32 {
        if self.call_count_max == 0 { Self::CALL_COUNT_DEFAULT } else { self.call_count_max }
    }
}
