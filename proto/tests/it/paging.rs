//! A list has pages, unless it cannot grow with time or with the size of the operation.

use prost_reflect::{DescriptorPool, Kind, MessageDescriptor};

/// The lists without pages, each with its bound.
const BOUNDED: &[(&str, &str)] = &[
    ("ListAbandonedContacts", "the newest 100 of the last hour"),
    ("ListActivitySpans", "the agents that the request names, for three days at most"),
    ("ListAgentMessages", "20 unread and 20 read messages of one agent"),
    ("ListAgentQueues", "the queues that one agent serves"),
    ("ListAgentShifts", "one agent's shifts of 63 days, and that agent's requests that are not over"),
    ("ListAlerts", "two open alerts for each kind and site, and one more for each acknowledgement"),
    ("ListCallQueues", "the queues that one agent serves"),
    ("ListCampaigns", "200 campaigns a company"),
    ("ListContactReasons", "the reasons that one company has configured"),
    ("ListExports", "500 exports a company and process"),
    ("ListFailingInboxes", "internal: the inboxes that one process polls"),
    ("ListIntervals", "9,600 cells; a longer range is refused"),
    ("ListLeases", "a lease for each process, and for each service and cell"),
    ("ListPreviewCampaigns", "the campaigns that one agent serves"),
    ("ListProviderFaults", "a fault for each inbox, and a few for each trunk"),
    ("ListRuleSets", "200 rule sets, and the presets"),
    ("ListSchedules", "50 schedules a company and process"),
    ("ListSwapOptions", "the best 100"),
    ("ListTerms", "100 terms a contract"),
    ("ListTransferTargets", "the best 50 colleagues, and one company's queues of one channel"),
    ("ListWebhooks", "10 webhooks a company"),
];

fn has(message: &MessageDescriptor, name: &str, kind: &Kind) -> bool {
    message.get_field_by_name(name).is_some_and(|it| it.kind() == *kind && !it.is_list())
}

#[test]
fn exactly_the_bounded_lists_lack_the_standard_paging_fields() {
    let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
    let mut unpaged = Vec::new();
    for service in pool.services() {
        for rpc in service.methods() {
            let list = rpc.name().strip_prefix("List").is_some_and(|it| !it.starts_with(char::is_lowercase));
            let paged = has(&rpc.input(), "page_size", &Kind::Uint32)
                && has(&rpc.input(), "page_token", &Kind::String)
                && has(&rpc.output(), "next_page_token", &Kind::String);
            // A stream is read in parts already.
            if list && !paged && !rpc.is_server_streaming() {
                unpaged.push(rpc.name().to_owned());
            }
        }
    }
    unpaged.sort();
    let bounded: Vec<&str> = BOUNDED.iter().map(|(name, _)| *name).collect();
    assert_eq!(
        unpaged, bounded,
        "page the list with `trunkline_runtime::paging`, or state its bound in BOUNDED"
    );
}
