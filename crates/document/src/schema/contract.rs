//! The shape of contracts: one price, or several with what goes with them.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// A version of a contract. An agreed version never changes: a new price is a new version. It has either one price for one
    /// unit, or the list `prices`; the keys `unit`, `price`, `first_increment`, `increment` and `monthly_minimum` belong to the first form.
    Contract at "companies[].contracts[]" {
        /// Its id.
        id: Text = NEEDED, "`ctr_…`";
        /// The number of the version.
        version: DocumentSchema = NEEDED, "1, 2, 3, …";
        /// When it takes effect; a first version may be retroactive. Without it, the date of the revision that adds it.
        effective_from: Option<Text> = NOTHING, "`2026-01-01` or `2026-01-01T00:00:00Z`";
        /// What is paid for: the conversation, hold included; that with wrap-up and the time of consulted colleagues; or the
        /// signed-in time of the agents with this `team_company`. Outages are free.
        unit: Text = NEEDED, "`talk_time`, `work_time` or `signed_in_time`";
        /// The price, with at most six decimals.
        price: Text = NEEDED, "`0.12 EUR per minute` or `per hour`";
        /// The least that is charged for one contact or session. Without it, one `increment`.
        first_increment: Option<Text> = NOTHING, "span, at most 1h";
        /// Time beyond the first increment is rounded up to multiples of this.
        increment: Text = NEEDED, "span, at most 1h";
        /// The least that a month costs.
        monthly_minimum: Option<Text> = NOTHING, "`500.00 EUR`";
        /// How a contact with several agents is priced: once, with its final result, or each agent's segment alone.
        priced_per: Option<Text> = "contact", "`contact` or `segment`";
        /// The time zone of its months, hours and holidays. Without it, the operator's.
        time_zone: Option<Text> = NOTHING, "IANA name";
        /// Several prices, instead of the one.
        prices: Vec<Spanned<Price>> = NOTHING, "list";
        /// Fixed fees: they are charged with or without work.
        fees: Vec<Spanned<Fee>> = NOTHING, "list";
        /// Other prices at certain times.
        surcharges: Vec<Spanned<Surcharge>> = NOTHING, "list";
        /// How surcharges at the same time go together.
        surcharges_combined: Option<Text> = "highest", "`highest` or `added`";
        /// The least that a month or quarter costs.
        minimum: Option<Spanned<Minimum>> = NOTHING, "keys";
        /// What service below or above the agreed terms changes.
        credits: Vec<Spanned<Credit>> = NOTHING, "list";
        /// The most that all credits together take off the month.
        credits_max: Option<Text> = NOTHING, "`10%`";
        /// Whether the top-up to the minimum is among the fees at risk of every credit and bonus.
        credits_include_top_up: bool = "false", "`true` or `false`";
    }

    /// One of several prices.
    Price at "companies[].contracts[].prices[]" {
        /// Its name in the contract, as on the invoice.
        name: Text = NEEDED, "text";
        /// What is counted: the time that agents spent on contacts; the time of the agents with this `team_company`; the time of
        /// callers with menus and announcements, voice bots or interpreters; contacts; contacts with certain wrap-up codes; digital contacts; costs that the
        /// operator records; messages of agents, of customers or of bots; threads in which an agent replied.
        measure: Text = NEEDED, "`contact_time`, `team_time`, `automated_time`, `bot_time`, `interpreter_time`, `contacts`, `results`, `messages`, `overflow_calls`, `passed_costs`, `agent_messages`, `customer_messages`, `bot_messages`, `conversations`, `attempts`, `leads`, `reached` or `lead_results`";
        /// The price. Of time per minute or hour; else for each, or for a package of several. Not for passed costs.
        price: Option<Text> = NOTHING, "`0.48 EUR per minute`, `18.00 EUR each` or `5.00 EUR per 100`";
        /// Only contacts of these queues.
        queues: Vec<Text> = NOTHING, "list of `que_…`";
        /// Only contacts with one of these wrap-up codes. Needed for `results`.
        wrap_up_codes: Vec<Text> = NOTHING, "list of text";
        /// Only interpreters of these languages. Without it, those of the languages that no other price names.
        languages: Vec<Text> = NOTHING, "list, as `es`";
        /// Which seconds count. Without it, of contacts talk, hold, consultation and wrap-up; of teams all signed-in time.
        /// An outage never counts, also if `lost` is named.
        counts: Vec<Text> = NOTHING, "list of `ring`, `talk`, `hold`, `consultation`, `wrap_up`, `outside`, `overflow`, `automated`, `lost`, `idle`, `paused`, `stand_by`, `bot`, `interpreter`";
        /// What an agent's second costs that was for several contacts: it is divided among them, or charged to each.
        simultaneous: Option<Text> = "shared", "`shared` or `each`";
        /// The least that is charged for one contact or session. Without it, one `increment`.
        first_increment: Option<Text> = NOTHING, "span, at most 1h";
        /// Time beyond the first increment is rounded to multiples of this.
        increment: Option<Text> = "1s", "span, at most 1h";
        /// Whether time beyond the first increment is rounded up or to the nearest.
        rounding: Option<Text> = "up", "`up` or `nearest`";
        /// How fractions of a second are treated before that.
        seconds: Option<Text> = "kept", "`kept`, `down` or `up`";
        /// This much time at the beginning of each contact does not have this price.
        after: Option<Text> = "0s", "span";
        /// At most this much time of each contact has this price; 0s for no limit.
        length_max: Option<Text> = "0s", "span";
        /// Contacts with less time than this are free.
        short: Option<Text> = "0s", "span";
        /// How many short contacts a month are free; 0 for all.
        short_count_max: Option<DocumentSchema> = "0", "count";
        /// What is free each month.
        free: Option<Text> = NOTHING, "`500m`, or a count";
        /// Other prices for more, in ascending order.
        bands: Vec<Spanned<Band>> = NOTHING, "list";
        /// Whether the price of a band is for what is within it, or for everything when the month ends in it.
        band_rule: Option<Text> = "graduated", "`graduated` or `volume`";
        /// Whether what is `free` counts towards the bands. Otherwise they count only what is charged.
        bands_count_free: bool = "false", "`true` or `false`";
        /// Whether work that spans a price change or the end of a month is split there, or priced by its start.
        boundary: Option<Text> = "split", "`split` or `start`";
        /// Of passed costs: the part that is charged, as 110% for a mark-up of 10 %.
        charged: Option<Text> = "100%", "`110%`";
    }

    /// Another price for what is above a quantity.
    Band at "companies[].contracts[].prices[].bands[]" {
        /// Above how much it begins.
        above: Text = NEEDED, "`10000m`, or a count";
        /// The price in it, for the same time or number.
        price: Text = NEEDED, "`0.45 EUR`";
        /// What is due once when it is reached.
        flat: Option<Text> = NOTHING, "`50.00 EUR`";
    }

    /// A fixed fee, such as a platform, seats or a setup: it is charged for every month, or once, with or without work.
    Fee at "companies[].contracts[].fees[]" {
        /// Its name in the contract, as on the invoice.
        name: Text = NEEDED, "text";
        /// What one costs.
        price: Text = NEEDED, "`1900.00 EUR`";
        /// How many there are.
        count: Option<DocumentSchema> = "1", "count";
        /// How often it is due. What is due once is due in the month in which the contract begins.
        due: Option<Text> = "monthly", "`monthly` or `once`";
        /// Whether a month that the contract only partly covers is prorated by calendar days. Versions within a month always
        /// share the fee by days.
        prorated: bool = "false", "`true` or `false`";
    }

    /// Another price at certain times.
    Surcharge at "companies[].contracts[].surcharges[]" {
        /// Its name in the contract, as on the invoice.
        name: Text = NEEDED, "text";
        /// What is added to the prices of time and contacts; negative for a discount.
        added: Text = NEEDED, "`25%` or `-50%`";
        /// The hours of the week.
        hours: Vec<Text> = NOTHING, "list of `daily 22:00-24:00`";
        /// Only on these days.
        dates: Vec<Text> = NOTHING, "list of `2026-12-25`";
        /// Only on the closed dates of this calendar.
        calendar: Option<Text> = NOTHING, "`cal_…`";
    }

    /// What an hour of an agent costs the operator.
    Pay at "operator.pay[]" {
        /// Its name, by which agents have it.
        name: Text = NEEDED, "text";
        /// What an hour costs.
        price: Text = NEEDED, "`18.50 EUR per hour`";
        /// Which hours are paid: all while it is signed in, or all but pauses.
        paid: Option<Text> = "signed_in", "`signed_in` or `productive`";
        /// More or less pay at certain times, in the operator's time zone.
        surcharges: Vec<Spanned<Surcharge>> = NOTHING, "list";
        /// How surcharges at the same time go together.
        surcharges_combined: Option<Text> = "highest", "`highest` or `added`";
    }

    /// The least that a period costs, over all prices and fees.
    Minimum at "companies[].contracts[].minimum" {
        /// How much.
        amount: Text = NEEDED, "`25000.00 EUR`";
        /// For which period. The rest of a quarter is due with its last month.
        period: Option<Text> = "month", "`month` or `quarter`";
        /// Whether a period that the contract only partly covers is prorated by calendar days. Versions within a period always
        /// share the minimum by days.
        prorated: bool = "false", "`true` or `false`";
        /// Whether credits and bonuses are counted in first. Then no credit takes the month below the minimum.
        after_credits: bool = "false", "`true` or `false`";
    }

    /// What service below an agreed term takes off, or service above it adds.
    Credit at "companies[].contracts[].credits[]" {
        /// The name of the company's term.
        term: Text = NEEDED, "text";
        /// Whether it adds for service above the target.
        bonus: bool = "false", "`true` or `false`";
        /// For each percentage point, this part of the fees at risk.
        per_point: Text = NEEDED, "`2%`";
        /// Whether only whole points count.
        whole_points: bool = "false", "`true` or `false`";
        /// The prices and fees at risk, by name. Without it, all.
        prices: Vec<Text> = NOTHING, "list of text";
        /// At most this part of the fees at risk.
        max: Option<Text> = NOTHING, "`10%`";
        /// There is none in a month with more contacts than this, as when more came than was forecast; 0 for no limit.
        contact_count_max: Option<DocumentSchema> = "0", "count";
    }
}
