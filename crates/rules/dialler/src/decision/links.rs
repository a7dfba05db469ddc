//! Links a call that no campaign made to the lead with its number, and gives the lead the call's result.

use trunkline_model::facts::campaigns::{AttemptOutcome, Campaign, CampaignFact, CloseReason, DialMode};
use trunkline_model::kernel::rows::{Order, below, between};
use trunkline_model::vocabulary::{ContactId, Millis};

use super::Decision;
use crate::desk::{CallLink, store_desk_call};
use crate::index::key;
use crate::{CampaignAt, DeskCall, LeadRecord};

/// A call whose end is in no log after this time no longer locks its person.
const LINKED_MS_MAX: Millis = Millis::from_secs(12 * 3_600);
/// How long a new owner's campaigns wait for the numbers of the calls that it has missed.
pub(super) const MATCHING_WAIT_MAX: Millis = Millis::from_secs(30);
/// The owner before had matched the calls that began this long before its last fact.
const MATCHING_LAG_MAX: Millis = Millis::from_secs(60);

impl Decision<'_> {
    /// Takes the digest of a call's number, which is empty after an erasure, and links the call to its likeliest lead.
    pub fn match_call(&mut self, opened: &DeskCall, number_digest: String) {
        let same = |it: &DeskCall| it.is_unmatched() && it.number == opened.number;
        let Some(before) = self.index().desk_call(&opened.contact_id).filter(same) else { return };
        if before.work_key().is_some_and(|key| self.postpones(&before.company_id, &key)) {
            return;
        }
        let call = DeskCall { number_digest: Some(number_digest), ..before.clone() };
        // This is no fact: the next owner opens the number again, and finds the link.
        store_desk_call(self.rows, &before, &call);
        let lasts = !call.off_line && call.progress.ended_at.is_none();
        let dialled_again = |link: CallLink| {
            !call.inbound
                && !link.conversation
                && link.settled_at.is_some_and(|at| lasts || Some(at) < call.began_at)
        };
        if self.index().link(&call.contact_id).is_none_or(dialled_again)
            && let Some(first) = self.index().link_candidates(self.directory, &call).into_iter().next()
        {
            self.link(&call.contact_id, first, false);
        }
        self.obey_codes(&call);
        self.end_record();
    }

    pub(super) fn link(
        &mut self,
        contact_id: &ContactId,
        (lead, own_queue): (LeadRecord, bool),
        machine: bool,
    ) {
        let LeadRecord { lead_id, campaign_id, company_id, .. } = lead;
        self.record(CampaignFact::CallLinked {
            contact_id: contact_id.clone(),
            lead_id,
            campaign_id,
            company_id,
            own_queue,
            machine,
        });
    }

    /// Whether a lead may have bought or objected in a call that began while the cell had no owner.
    pub(super) fn awaits_missed_calls(&self) -> bool {
        let (from, to) =
            (self.state.resumed_from.unwrap_or_default() - MATCHING_LAG_MAX, self.state.started_at);
        self.now.since(to) < MATCHING_WAIT_MAX && {
            let [from, to] = [from.0.max(0), to.0 + 1].map(|it| key::unmatched(it, ""));
            !between::<ContactId>(&*self.rows, &from, &to, Order::Ascending, 1).is_empty()
        }
    }

    pub(super) fn settle_links(&mut self) {
        for contact_id in below::<ContactId>(&*self.rows, key::LIVE_LINKS, Order::Ascending, usize::MAX) {
            let (Some(link), call) = (self.index().link(&contact_id), self.index().desk_call(&contact_id))
            else {
                continue;
            };
            let over = |it: &DeskCall| self.is_finished(&it.progress) || it.off_line && !it.is_connected();
            if call.as_ref().is_none_or(over) || self.now.since(link.linked_at) >= LINKED_MS_MAX {
                self.settle_link(link, call.as_ref());
                self.end_record();
            }
        }
    }

    fn settle_link(&mut self, link: CallLink, call: Option<&DeskCall>) {
        let Some(lead) = self.index().lead(&link.lead_id).filter(|it| self.moves().holds(&it.company_id))
        else {
            return;
        };
        // A campaign that was removed during the call still settles it.
        let defined = |at| CampaignAt::of(self.directory, &lead.company_id, &lead.campaign_id, at);
        let Some(subject) =
            defined(self.now).or_else(|| defined(call?.began_at?)).or_else(|| defined(lead.added_at))
        else {
            return;
        };
        let (campaign, before) = (subject.campaign, lead.state());
        // As in the campaign's own calls, a success wins over the mark of a machine.
        let machine = link.machine
            && !call.iter().flat_map(|it| &it.codes).any(|it| campaign.success_codes.contains(it));
        let talk =
            call.filter(|it| it.is_connected() && !machine && !before.is_wrong_person(&link.contact_id));
        // After a transfer, the last agent's code may be about something else.
        let codes = talk.iter().flat_map(|it| &it.codes);
        let code = codes
            .max_by_key(|it| (campaign.success_codes.contains(it), names_code(campaign, it)))
            .cloned()
            .unwrap_or_default();
        let (named, success) = (names_code(campaign, &code), campaign.success_codes.contains(&code));
        let own_queue = talk.is_some_and(|it| it.queue_ids.contains(&campaign.queue_id));
        let conversation = named || own_queue;
        // A customer that was never called knows nothing of the campaign, even if its queue takes the call.
        let expected = campaign.mode != DialMode::Agentless
            && talk.is_some_and(|it| !it.inbound || self.index().was_called(&lead));
        let outdated =
            talk.and_then(|it| it.progress.ended_at).is_some_and(|at| lead.last_permit_at() > Some(at));
        let stands = outdated
            || lead.succeeded_at(subject).is_some()
            || before.closed == Some(CloseReason::Result) && !named;
        let listed = !lead.erased
            && before.taken_back().is_none()
            && self.index().list(&lead.list_id).is_some_and(|it| it.is_callable());
        let result = (named || own_queue && expected) && listed && (success || !stands);
        let called_again =
            before.callback.is_some() && lead.callback_agreed_since(link.linked_at - Millis(1));
        let closes = result && !code.is_empty() && campaign.closes_on(&code) && !called_again;
        self.record(CampaignFact::LinkedCallSettled {
            contact_id: link.contact_id,
            lead_id: link.lead_id,
            campaign_id: link.campaign_id,
            company_id: lead.company_id.clone(),
            queue_id: campaign.queue_id.clone(),
            inbound: call.is_some_and(|it| it.inbound),
            conversation,
            result,
            first_reached: result && !before.reached,
            first_result: result && !code.is_empty() && !before.codes.contains(&code),
            wrap_up_code: code,
            retry_at: campaign
                .retry
                .after(AttemptOutcome::Connected)
                .filter(|_| result && !closes)
                .map(|it| self.now + it),
        });
        if closes && before.closed != Some(CloseReason::Result) {
            self.close(&lead, CloseReason::Result);
        } else {
            self.review(&lead.lead_id);
        }
    }
}

fn names_code(campaign: &Campaign, code: &String) -> bool {
    [&campaign.success_codes, &campaign.closing_codes, &campaign.refusal_codes]
        .iter()
        .any(|it| it.contains(code))
}
