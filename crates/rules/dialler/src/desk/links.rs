//! The link between a desk call and the lead that has its number.

use std::cmp::Reverse;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::kernel::rows::{Order, RowsMut, below, between, read, write};
use trunkline_model::vocabulary::{CampaignId, ContactId, LeadId, Millis, Timestamp};

use super::DeskCall;
use crate::index::{Index, key};
use crate::lead::{LeadEvent, LeadRecord};
use crate::queue::add_event;
use crate::records::PastCall;

/// For this long after its last attempt, a call from a closed lead may be the answer to it.
const RECOGNISED_MS: Millis = Millis::from_secs(30 * 86_400);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CallLink {
    pub contact_id: ContactId,
    pub lead_id: LeadId,
    pub campaign_id: CampaignId,
    pub linked_at: Timestamp,
    /// Whether the call is for the campaign's queue, or turned out to be about the campaign.
    pub for_campaign: bool,
    pub machine: bool,
    /// The fields after this one are known from then on.
    pub settled_at: Option<Timestamp>,
    pub inbound: bool,
    pub conversation: bool,
    pub wrap_up_code: String,
}

trunkline_model::saved_records! {
    CallLink { contact_id, lead_id, campaign_id, linked_at, for_campaign, machine, settled_at, inbound, conversation, wrap_up_code }
}

impl Index<'_> {
    pub(crate) fn link(self, contact_id: &ContactId) -> Option<CallLink> {
        read(self.0, &key::link(contact_id))
    }

    /// The linked calls of a person or a number that are not settled, and had begun by an instant.
    pub(crate) fn live_links(self, digest: &str, at: Timestamp) -> Vec<CallLink> {
        let ids: Vec<ContactId> = below(self.0, &key::link_locks(digest), Order::Ascending, usize::MAX);
        ids.iter().filter_map(|it| self.link(it)).filter(|it| it.linked_at <= at).collect()
    }

    /// Whether the campaign, or an agent for it, has called a lead.
    pub(crate) fn was_called(self, lead: &LeadRecord) -> bool {
        let mut links =
            lead.digests().flat_map(|it| self.history(it)).filter_map(|it| self.link(&it.contact_id));
        lead.last_permit_at().is_some()
            || links.any(|it| it.lead_id == lead.lead_id && it.for_campaign && !it.inbound)
    }

    /// The wrap-up codes that leads got for the first time in linked calls that were settled in `from..to`.
    pub fn linked_results(self, campaign_id: &CampaignId, from: Timestamp, to: Timestamp) -> Vec<String> {
        let [from, to] = [from, to].map(|it| key::linked_result(campaign_id, it.0.max(0), ""));
        between(self.0, &from, &to, Order::Ascending, usize::MAX)
    }

    /// The leads that a call may be about, each with whether the call is for its campaign's queue. The likeliest comes first.
    pub(crate) fn link_candidates(self, directory: &Directory, call: &DeskCall) -> Vec<(LeadRecord, bool)> {
        let (Some(digest), Some(at)) = (call.digest(), call.began_at) else { return Vec::new() };
        let candidate = |lead: LeadRecord| {
            let campaign = directory
                .campaign(&lead.company_id, &lead.campaign_id, at)
                .filter(|it| it.inbox_id.is_none())?;
            let (list, state) = (self.list(&lead.list_id)?, lead.state_at(at));
            let own_queue = call.queue_ids.contains(&campaign.queue_id);
            let recent = state.calling || state.last_tried_at.is_some_and(|it| at.since(it) < RECOGNISED_MS);
            let current =
                list.is_callable() && state.taken_back().is_none() && (state.closed.is_none() || recent);
            let known =
                lead.added_at <= at && list.imported_at? <= at && !state.wrong_numbers.contains(digest);
            // The gate checks a call for the campaign's queue against the limits of every lead, so it has to count for one.
            (known && (current || own_queue && !call.inbound)).then(|| {
                (
                    (current, own_queue, recent, state.closed.is_none(), lead.last_permit_at()),
                    (lead, own_queue),
                )
            })
        };
        let mut found: Vec<_> = self.holders(digest).into_iter().filter_map(candidate).collect();
        found.sort_by_key(|it| Reverse(it.0));
        found.into_iter().map(|it| it.1).collect()
    }
}

fn digests_of(index: Index<'_>, lead_id: &LeadId) -> Vec<String> {
    index.lead(lead_id).iter().flat_map(LeadRecord::digests).cloned().collect()
}

pub(crate) fn fold_link(rows: &mut dyn RowsMut, at: Timestamp, fact: &CampaignFact) {
    let before = fact.contact_id().and_then(|it| Index(&*rows).link(it));
    if let Some(CallLink { contact_id, lead_id, .. }) = &before {
        rows.remove(&key::live_link(contact_id));
        digests_of(Index(&*rows), lead_id).iter().for_each(|it| rows.remove(&key::link_lock(it, contact_id)));
    }
    let link = match (fact.clone(), before) {
        (CampaignFact::CallLinked { contact_id, lead_id, campaign_id, own_queue, machine, .. }, before) => {
            let linked_at = before.filter(|it| it.settled_at.is_none()).map_or(at, |it| it.linked_at);
            write(rows, &key::live_link(&contact_id), &contact_id);
            digests_of(Index(&*rows), &lead_id)
                .iter()
                .for_each(|it| write(rows, &key::link_lock(it, &contact_id), &contact_id));
            let (settled_at, inbound, conversation, wrap_up_code) = Default::default();
            CallLink {
                contact_id,
                lead_id,
                campaign_id,
                linked_at,
                machine,
                for_campaign: own_queue,
                settled_at,
                inbound,
                conversation,
                wrap_up_code,
            }
        }
        (
            CampaignFact::LinkedCallSettled {
                contact_id,
                inbound,
                conversation,
                result,
                wrap_up_code,
                first_result,
                retry_at,
                ..
            },
            Some(link),
        ) => {
            // An outbound call is in the history already.
            if inbound && conversation {
                let call = PastCall::other(contact_id.clone(), at, AttemptOutcome::Connected);
                for digest in digests_of(Index(&*rows), &link.lead_id) {
                    write(rows, &key::past_call(&digest, at.0, contact_id.as_str()), &call);
                }
            }
            if first_result {
                write(rows, &key::linked_result(&link.campaign_id, at.0, contact_id.as_str()), &wrap_up_code);
            }
            if result {
                add_event(
                    rows,
                    &link.lead_id,
                    at,
                    LeadEvent::Talked {
                        contact_id,
                        linked_at: link.linked_at,
                        code: wrap_up_code.clone(),
                        retry_at,
                    },
                );
            }
            let for_campaign = link.for_campaign || conversation;
            CallLink { for_campaign, settled_at: Some(at), inbound, conversation, wrap_up_code, ..link }
        }
        _ => return,
    };
    write(rows, &key::link(&link.contact_id), &link);
}
