//! The schema of what a company agreed on besides prices: SLA terms, and how long reports keep its contacts.

use super::Text;
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// An agreed term of service, which reports compare with what happened. [Service levels](configure/service-levels.md) explains how.
    Term at "companies[].terms[]" {
        /// What the contract calls it. A term with another name is another term; any other change makes a new version.
        name: Text = NEEDED, "text";
        /// What is measured. `service_level`: the share of contacts that are served in time; `intervals_kept`: the share of
        /// quarter-hours in which the service level reaches `interval_target`; `abandonment`: the share of callers who give up;
        /// `average_speed_of_answer`: the mean wait of answered contacts; `average_handling_time`: the mean of their talk, hold and
        /// wrap-up; `longest_wait`: of all contacts. Of digital contacts, `first_response_in_time`, `next_response_in_time` and
        /// `resolution_in_time`: the share within `threshold`; `average_first_response_time`, `average_next_response_time` and
        /// `average_resolution_time`: the mean. `digital_share`: the share of chats and e-mails. The others are the figures of
        /// quality management.
        metric: Text = NEEDED, "`service_level`, `intervals_kept`, `abandonment`, `average_speed_of_answer`, `average_handling_time`, `longest_wait`, `first_response_in_time`, `next_response_in_time`, `resolution_in_time`, `average_first_response_time`, `average_next_response_time`, `average_resolution_time`, `digital_share`, `quality_score`, `customer_accuracy`, `business_accuracy`, `compliance_accuracy`, `csat`, `nps` or `first_contact_resolution`";
        /// The least that keeps the term for a share other than `abandonment`, else the most.
        target: Text = NEEDED, "`80 %`; of a time a span";
        /// Over what it is measured, by the operator's clock.
        period: Text = NEEDED, "`day`, `week`, `month` or `quarter`";
        /// The queues that it is about. Without it, all of the company.
        queues: Vec<Text> = NOTHING, "list of `que_…`";
        /// Only contacts that come within these hours count. Without it, all do. Response and resolution times count every
        /// contact, and their clocks run only within these hours.
        calendar: Option<Text> = NOTHING, "`cal_…`";
        /// Which contacts are served in time: the definition of a product, which the next five keys may change.
        definition: Option<Text> = "genesys", "`asterisk_perf`, `asterisk_perf2`, `cisco_ignored`, `cisco_negative`, `cisco_positive`, `genesys`, `genesys_no_short`, `genesys_flow_outs`, `genesys_no_abandons`, `amazon_connect` or `of_entered`";
        /// The longest wait that is in time. Without it, the `service_level_threshold` of the queue or company; the
        /// metrics `…_in_time` need it.
        threshold: Option<Text> = NOTHING, "span, at most 168h";
        /// Callers who give up sooner don't count; 0s when all do. Also for `abandonment`.
        short_abandons: Option<Text> = NOTHING, "span, at most 1h";
        /// How callers count who give up. `ignored`: not at all; `missed`: as not served in time; `missed_after`: so when they
        /// waited longer than the threshold, else not at all; `kept_within`: as served in time when they did not, else as missed.
        abandons: Option<Text> = NOTHING, "`ignored`, `missed`, `missed_after` or `kept_within`";
        /// The same of contacts that leave the queue without an agent, except for a callback.
        flow_outs: Option<Text> = NOTHING, "as `abandons`";
        /// The same of callers who ask to be called back.
        callbacks: Option<Text> = NOTHING, "as `abandons`";
        /// The service level that a quarter-hour must reach. Needed for `intervals_kept`, and only there.
        interval_target: Option<Text> = NOTHING, "`80 %`";
        /// The instant that decides in which quarter-hour, day and period a contact counts: when it came to the queue, when it left
        /// the queue, or when it ended.
        counted_when: Option<Text> = "entered", "`entered`, `left` or `ended`";
    }

    /// How long reports keep the contacts of a company. Counts and sums stay for ever.
    Retention at "companies[].retention" {
        /// This long after the end of a contact, the caller's number, agents' notes and other personal data are erased for
        /// good; 0s for never.
        personal: Option<Text> = "0s", "span of whole days, as `90d`";
        /// This long after its end, reports delete the contact; 0s for never. Not before its personal data.
        contacts: Option<Text> = "0s", "span of whole days, as `730d`";
        /// This long after a recording was made, it is deleted. Without it, recordings are deleted after the time of `personal`.
        recordings: Option<Text> = NOTHING, "span of whole days, as `180d`";
        /// Whether the company is under legal hold: retention deletes nothing, and no person can be erased.
        hold: Option<Text> = "no", "`yes` or `no`";
    }
}
