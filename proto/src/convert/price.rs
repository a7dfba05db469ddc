//! Converts tariffs. The unspecified value of each enum is the contract's default.

use trunkline_model::facts::{
    Activity, Band, BandRule, Boundary, Combined, Credit, Due, Fee, Measure, Minimum, MinimumPeriod,
    PaidTime, PayRule, Price, PricedPer, Rounding, Seconds, Simultaneous, Steps, Surcharge, SurchargeHours,
    Tariff,
};

use super::Field;
use crate::common::v1 as common;
use crate::directory::v1 as wire;

message!(Tariff {
    time_zone,
    prices,
    fees,
    surcharges,
    surcharges_combined,
    minimum,
    credits,
    credit_limit_basis_points,
    credits_include_top_up
});
message!(Price {
    name,
    measure,
    price,
    per_ms,
    per_count,
    queues,
    wrap_up_codes,
    languages,
    activities,
    simultaneous,
    steps,
    after_ms,
    length_ms_max,
    short_ms,
    short_count_max,
    free_ms,
    free_count,
    bands,
    band_rule,
    bands_count_free,
    boundary,
    passed_basis_points
});
repeated!(Price);
message!(Steps { first_ms, next_ms, rounding, seconds });
message!(Band { above_ms, above_count, price, flat });
repeated!(Band);
message!(Fee { name, price, unit_count, due, prorated });
repeated!(Fee);
message!(Surcharge { name, basis_points, hours, dates, calendar_id });
repeated!(Surcharge);
message!(SurchargeHours { weekday, from_minute, to_minute });
repeated!(SurchargeHours);
message!(PayRule { name, price, paid, surcharges, surcharges_combined });
repeated!(PayRule);
message!(Minimum { amount, period, prorated, after_credits });
message!(Credit {
    term,
    bonus,
    point_basis_points,
    whole_points,
    prices,
    limit_basis_points,
    contact_count_max
});
repeated!(Credit);

values!(Measure as wire::Measure [
    ContactTime, TeamTime, AutomatedTime, Contacts, Results, Messages, Passed, AgentMessages, CustomerMessages,
    BotMessages, Conversations, OverflowCalls, Attempts, Leads, Reached, LeadResults, BotTime, InterpreterTime
]);
values!(Activity as common::Activity [
    Ring, Talk, Hold, Consultation, WrapUp, Outside, Automated, Lost, Idle, Paused, Overflow, StandBy, Bot, Interpreter
]);
since_ever!(Simultaneous as wire::Simultaneous: Shared, Each);
since_ever!(PricedPer as wire::PricedPer: Contact, Segment);
since_ever!(Rounding as wire::Rounding: Up, Nearest);
since_ever!(Seconds as wire::Seconds: Kept, Down, Up);
since_ever!(BandRule as wire::BandRule: Graduated, Volume);
since_ever!(Boundary as wire::Boundary: Split, Start);
since_ever!(Due as wire::Due: Monthly, Once);
since_ever!(PaidTime as wire::PaidTime: SignedIn, Productive);
since_ever!(Combined as wire::Combined: Highest, Added);
since_ever!(MinimumPeriod as wire::MinimumPeriod: Month, Quarter);

repeated_values!(Activity);

optional!(Minimum);

// A single-price contract has no tariff message, as in records from before tariffs existed.
optional_boxed!(Tariff);

pub fn tariff(tariff: &Tariff) -> Option<wire::Tariff> {
    tariff.to_wire()
}

/// The wire number, for responses.
pub fn priced_per(priced_per: PricedPer) -> i32 {
    priced_per.to_wire()
}
