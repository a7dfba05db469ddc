//! The schema of staff groups, lending and overflow to a client's centre.

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// Queues that share agents.
    StaffGroup at "operator.staff_groups[]" {
        /// Its id.
        id: Text = NEEDED, "`stg_…`";
        /// Its name.
        name: Text = NEEDED, "text";
        /// Its queues, of any companies of one cell. A queue is in one group at most.
        queues: Vec<Text> = NEEDED, "list of `que_…`";
        /// The teams whose agents belong to it. Without it, an agent belongs to the first group with a queue that the agent can serve.
        teams: Vec<Text> = NOTHING, "list of `tem_…`";
        /// A calendar whose special days apply to all its queues, in addition to those of their flows and inboxes.
        calendar: Option<Text> = NOTHING, "`cal_…`";
        /// The service level that it is staffed for. Without it, the terms of its companies, or 80 %.
        service_level: Option<Text> = NOTHING, "`80 %`";
        /// The highest occupancy that it is staffed for.
        occupancy_max: Option<Text> = NOTHING, "`85 %`";
        /// The share of rostered on-queue time that is lost without plan, such as sickness. Rostered breaks are not part of it.
        shrinkage: Option<Text> = NOTHING, "`8 %`, at most 90 %";
    }

    /// When a company's dedicated agents may serve other companies.
    Lending at "companies[].lending" {
        /// The companies that may borrow. Without it, all.
        to: Vec<Text> = NOTHING, "list of `cmp_…`";
        /// Lending stops while the recent service level of one of its queues is below this. Without it, its terms, or 80 %.
        service_level: Option<Text> = NOTHING, "`85 %`";
        /// How many agents stay available for each of its queues.
        keep_free: Option<DocumentSchema> = "1", "count";
    }

    /// Overflow between a queue and the client's own contact centre.
    ClientCentre at "companies[].queues[].client_centre" {
        /// `to_client`: the centre takes the queue's overflow. `from_client`: the queue takes the centre's.
        direction: Text = NEEDED, "`to_client` or `from_client`";
        /// The centre's number. Needed for `to_client`. Without it, a call that the queue does not take ends.
        number: Option<Text> = NOTHING, "telephone number";
        /// The trunk that it is called through. Without it, the operator's first.
        trunk: Option<Text> = NOTHING, "`trk_…`";
        /// How long it rings before the caller waits in the queue after all.
        ring: Option<Text> = "30s", "span, 5s to 5m";
        /// The share of calls that overflows.
        share: Option<Text> = NOTHING, "`30 %`";
        /// The queue takes no call whose expected wait is longer.
        expected_wait_max: Option<Text> = NOTHING, "span, at most 1h";
        /// The first day of the season in which calls overflow.
        first_day: Option<Text> = NOTHING, "`2026-11-15`";
        /// The last day of the season.
        last_day: Option<Text> = NOTHING, "`2027-01-15`";
    }
}
