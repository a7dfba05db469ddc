//! The keys of the rows, and their queries.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::campaigns::Campaign;
use trunkline_model::kernel::rows::{Order, Rows, below, between, end_of, read};
use trunkline_model::vocabulary::{
    AttemptId, CampaignId, CompanyId, ContactId, LeadId, ListId, ThreadId, Timestamp,
};

use crate::holders::{EMAILS, HOLDERS};
use crate::records::{
    AttemptRecord, BudgetRecord, CallProgress, CampaignSwitch, LeadGroup, ListRecord, MergedRow,
    NumberRecord, PastCall, RefusedRow, RowRecord,
};
use crate::{LeadRecord, LeadTally, Rejection, SealedRow};

/// The most leads that are looked up for one number.
const HOLDER_COUNT_MAX: usize = 1_000;
/// The newest merged rows from which a lead takes values.
const VALUE_ROW_COUNT_MAX: usize = 100;
/// The latest calls of a number that limits look at.
const HISTORY_LEN_MAX: usize = 2_000;

/// The keys. Numbers and times have leading zeros, so that keys sort as they do.
pub(crate) mod key {
    use trunkline_model::vocabulary::{CustomerId, InboxId};

    use super::{AttemptId, CampaignId, CompanyId, ContactId, LeadId, ListId, ThreadId};
    use crate::DoNotCallList;

    macro_rules! keys {
        ($($(#[$doc:meta])* $name:ident($($part:ident: $type:ty),*) $format:literal;)*) => {$(
            $(#[$doc])*
            pub(crate) fn $name($($part: $type),*) -> String {
                format!($format, $($part),*)
            }
        )*};
    }

    pub(crate) const LIVE: &str = "live/";
    /// The notices whose failures no decision has looked at.
    pub(crate) const FAILED_NOTICES: &str = "failed/";
    /// The STOPs and STARTs that no decision has looked at.
    pub(crate) const OPT_OUTS: &str = "opt-out/";
    /// The desk calls with wrap-up codes that no decision has looked at.
    pub(crate) const CODED: &str = "coded/";
    pub(crate) const DESK_CALL_TIMES: &str = "desk-time/";
    /// The desk calls whose numbers the owner has not opened.
    pub(crate) const UNMATCHED: &str = "unmatched/";
    pub(crate) const LIVE_LINKS: &str = "live-link/";
    /// The lists to whose leads the owner has to apply a filter or an order.
    pub(crate) const SORTING: &str = "sorting/";
    /// The lists with leads that joined the queue after that.
    pub(crate) const UNCHECKED: &str = "unchecked/";
    pub(crate) const LATEST: &str = "latest";
    pub(crate) const WITHDRAWING: &str = "withdrawing/";
    /// The time of the last start of any campaign.
    pub(crate) const STARTED: &str = "started";
    pub(crate) const SWITCHED: &str = "switched/";
    pub(crate) const UNJOURNALED: &str = "unjournaled/";
    pub(crate) const LEADS: &str = "lead/";
    /// The fact of the operator's list with which all leads were compared.
    pub(crate) const SCRUBBED: &str = "scrubbed";
    pub(crate) const OPERATOR_RESTORED: &str = "operator-restored";

    keys! {
        /// The number of a stream's last fact.
        sequence(stream: &str) "sequence/{}";
        switches(campaign_id: &CampaignId) "switch/{}/";
        switch(campaign_id: &CampaignId, at_ms: i64) "switch/{}/{:015}";
        /// A campaign that was ever switched, also a removed one.
        switched(campaign_id: &CampaignId) "switched/{}";
        budget(campaign_id: &CampaignId) "budget/{}";
        list(list_id: &ListId) "list/{}";
        lists(campaign_id: &CampaignId) "lists/{}/";
        /// A withdrawn list that may still have waiting leads.
        withdrawing(list_id: &ListId) "withdrawing/{}";
        rows(list_id: &ListId) "row/{}/";
        row(list_id: &ListId, line_number: u64) "row/{}/{:010}";
        lead(lead_id: &LeadId) "lead/{}";
        merged_rows(lead_id: &LeadId) "merged/{}/";
        merged_row(lead_id: &LeadId, nth: u64) "merged/{}/{:010}";
        /// The leads that the rows of a list have joined.
        joined_leads(list_id: &ListId) "joined/{}/";
        joined(list_id: &ListId, lead_id: &LeadId) "joined/{}/{}";
        tallies(campaign_id: &CampaignId) "tally/{}/";
        tally(campaign_id: &CampaignId, list_id: &ListId) "tally/{}/{}";
        refused_rows(digest: &str) "refused/{}/";
        refused_row(digest: &str, lead_id: &LeadId) "refused/{}/{}";
        groups(campaign_id: &CampaignId) "group/{}/";
        group(campaign_id: &CampaignId, name: &str) "group/{}/{}";
        queue(group: &str, slot: u8) "queue/{}/{}/";
        queued(group: &str, slot: u8, at_ms: i64, lead_id: &LeadId) "queue/{}/{}/{:015}/{}";
        queue_lengths(group: &str) "lengths/{}";
        settings(list_id: &ListId) "settings/{}";
        sorting(list_id: &ListId) "sorting/{}";
        unchecked(list_id: &ListId) "unchecked/{}";
        /// The number of a list's last permit in its campaign's stream.
        last_turn(list_id: &ListId) "turn/{}";
        /// `of` is the id of a campaign or of an agent.
        callbacks(of: &str) "callback/{}/";
        callback(of: &str, at_ms: i64, lead_id: &str) "callback/{}/{:015}/{}";
        /// A company that has had a list, a do-not-call entry, a consent or a registry.
        company(company_id: &CompanyId) "company/{}";
        desk_call(contact_id: &ContactId) "desk/{}";
        desk_call_time(at_ms: i64, contact_id: &str) "desk-time/{:015}/{}";
        unmatched(at_ms: i64, contact_id: &str) "unmatched/{:015}/{}";
        link(contact_id: &ContactId) "link/{}";
        live_link(contact_id: &ContactId) "live-link/{}";
        /// The linked calls of a person or a number that are not settled.
        link_locks(digest: &str) "link-lock/{}/";
        link_lock(digest: &str, contact_id: &ContactId) "link-lock/{}/{}";
        /// The first time that a lead got a wrap-up code, if it was in a linked call.
        linked_result(campaign_id: &CampaignId, at_ms: i64, contact_id: &str) "link-result/{}/{:015}/{}";
        /// The number of a manual call or a callback, until its contact ends.
        outbound(contact_id: &ContactId) "outbound/{}";
        attempt(attempt_id: &AttemptId) "attempt/{}";
        attempt_times(campaign_id: &CampaignId) "attempts/{}/";
        attempt_time(campaign_id: &CampaignId, at_ms: i64, attempt_id: &str) "attempts/{}/{:015}/{}";
        live(attempt_id: &AttemptId) "live/{}";
        progress(attempt_id: &AttemptId) "progress/{}";
        caller_id(attempt_id: &AttemptId) "caller-id/{}";
        machine(attempt_id: &AttemptId) "machine/{}";
        /// The wrap-up codes of all agents of an attempt that is not settled.
        codes(attempt_id: &AttemptId) "codes/{}";
        notice(attempt_id: &AttemptId) "notice/{}";
        failed_notice(attempt_id: &AttemptId) "failed/{}";
        /// The company of a failed notice. A move may bring its attempt later.
        notice_company(attempt_id: &AttemptId) "notice-company/{}";
        customer_thread(inbox_id: &InboxId, customer_id: &CustomerId, thread_id: &str) "customer/{}/{}/{}";
        opt_out(inbox_id: &InboxId, customer_id: &CustomerId) "opt-out/{}/{}";
        thread_notices(thread_id: &ThreadId) "thread/{}/";
        thread_notice(thread_id: &ThreadId, number: u64) "thread/{}/{:020}";
        answers(attempt_id: &AttemptId, script_id: &str) "answers/{}/{}";
        /// When the customer asked for a call.
        requested(contact_id: &ContactId) "requested/{}";
        coded(at_ms: i64, contact_id: &ContactId) "coded/{:015}/{}";
        // A digest is keyed by its company, so it needs no company beside it.
        lock(digest: &str) "lock/{}";
        history(digest: &str) "history/{}/";
        past_call(digest: &str, at_ms: i64, contact_id: &str) "history/{}/{:015}/{}";
        /// The allowed calls to a number that its history does not have yet.
        leaving_calls(digest: &str) "leaving/{}/";
        leaving(digest: &str, contact_id: &ContactId) "leaving/{}/{}";
        call_checks(digest: &str) "checked/{}/";
        call_check(digest: &str, at_ms: i64, sequence: u64) "checked/{}/{:015}/{:020}";
        number(digest: &str) "number/{}";
        registered(registry: &str, digest: &str) "registered/{}/{}";
        suppression(list: &DoNotCallList, digest: &str) "suppression/{}/{}";
        lifted_entries(digest: &str) "lifted/{}/";
        lifted_entry(digest: &str, at_ms: i64) "lifted/{}/{:015}";
        entry_count(list: &DoNotCallList) "entries/{}";
        file(list: &DoNotCallList, file_id: &str) "file/{}/{}";
        /// An entry whose only cause is a file.
        file_entry(file_id: &str, digest: &str) "file-entry/{}/{}";
        /// A row that asks for work about a company which the cell does not hold.
        postponed(company_id: &CompanyId, key: &str) "postponed/{}/{}";
        undoing(file_id: &str) "undoing/{}";
        copies(company_id: &CompanyId, registry: &str) "copies/{}/{}";
        /// `stream` is that of the facts: a company's id, or the operator's stream.
        unjournaled_consents(stream: &str) "unjournaled/{}/consents/";
        unjournaled_numbers(stream: &str) "unjournaled/{}/numbers/";
    }
}

#[derive(Clone, Copy)]
pub struct Index<'a>(pub &'a dyn Rows);

impl Index<'_> {
    pub(crate) fn sequence(self, stream: &str) -> u64 {
        read(self.0, &key::sequence(stream)).unwrap_or(0)
    }

    /// The last start or pause of a campaign up to an instant.
    pub fn switch(self, campaign_id: &CampaignId, at: Timestamp) -> CampaignSwitch {
        let (from, to) = (key::switches(campaign_id), key::switch(campaign_id, at.0.max(0) + 1));
        between(self.0, &from, &to, Order::Descending, 1).pop().unwrap_or_default()
    }

    /// A campaign as it is defined now, or else as it was at its last attempt or list.
    pub fn last_definition<'a>(
        self,
        directory: &'a Directory,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        now: Timestamp,
    ) -> Option<&'a Campaign> {
        let defined = |at| directory.campaign(company_id, campaign_id, at);
        let last_attempt =
            || self.attempt(&below(self.0, &key::attempt_times(campaign_id), Order::Descending, 1).pop()?);
        defined(now)
            .or_else(|| defined(last_attempt()?.permitted_at))
            .or_else(|| defined(self.lists(campaign_id).pop()?.opened_at))
    }

    pub(crate) fn budget(self, campaign_id: &CampaignId) -> BudgetRecord {
        read(self.0, &key::budget(campaign_id)).unwrap_or_default()
    }

    pub fn list(self, list_id: &ListId) -> Option<ListRecord> {
        read(self.0, &key::list(list_id))
    }

    /// The lists of a campaign, oldest first.
    pub fn lists(self, campaign_id: &CampaignId) -> Vec<ListRecord> {
        let ids: Vec<ListId> = below(self.0, &key::lists(campaign_id), Order::Ascending, usize::MAX);
        let mut lists: Vec<ListRecord> = ids.iter().filter_map(|it| self.list(it)).collect();
        lists.sort_by_key(|it| it.opened_at);
        lists
    }

    /// The rows of a list from a line on.
    pub fn rows(self, list_id: &ListId, first_line_number: u64, count_max: usize) -> Vec<RowRecord> {
        let (from, to) = (key::row(list_id, first_line_number), end_of(&key::rows(list_id)));
        between(self.0, &from, &to, Order::Ascending, count_max)
    }

    pub fn lead(self, lead_id: &LeadId) -> Option<LeadRecord> {
        read(self.0, &key::lead(lead_id))
    }

    /// The lists and lines of the rows that joined a lead, oldest first.
    pub fn merged_rows(self, lead_id: &LeadId) -> Vec<(ListId, u64)> {
        let rows: Vec<MergedRow> = below(self.0, &key::merged_rows(lead_id), Order::Ascending, usize::MAX);
        rows.into_iter().map(|it| (it.list_id, it.line_number)).collect()
    }

    /// The rows that give a lead's values, oldest first. A merged row counts while its list is imported and not withdrawn.
    pub fn value_rows(self, lead: &LeadRecord) -> Vec<SealedRow> {
        self.newest_rows(lead, None, VALUE_ROW_COUNT_MAX)
    }

    /// The first and the newest of [`Index::value_rows`]. `importing` is a list that counts already, with its columns.
    pub(crate) fn newest_rows(
        self,
        lead: &LeadRecord,
        importing: Option<(&ListId, &[String])>,
        count_max: usize,
    ) -> Vec<SealedRow> {
        let sealed = |list_id: &ListId, line_number| {
            let columns = match importing {
                Some((own, columns)) if own == list_id => columns.to_vec(),
                _ => self.list(list_id).filter(|it| it.is_callable() || *list_id == lead.list_id)?.columns,
            };
            let row: RowRecord = read(self.0, &key::row(list_id, line_number))?;
            Some(SealedRow { columns, sealed_cells: row.sealed_cells })
        };
        let merged: Vec<MergedRow> =
            below(self.0, &key::merged_rows(&lead.lead_id), Order::Descending, VALUE_ROW_COUNT_MAX);
        let newest = merged
            .iter()
            .filter(|it| it.replaces_values)
            .filter_map(|it| sealed(&it.list_id, it.line_number));
        let mut rows: Vec<_> =
            newest.take(count_max).chain(sealed(&lead.list_id, lead.line_number)).collect();
        rows.reverse();
        rows
    }

    pub(crate) fn has_rows(self, prefix: &str) -> bool {
        !self.0.range(prefix, &end_of(prefix), Order::Ascending, 1).is_empty()
    }

    /// A lead of a company.
    ///
    /// # Errors
    /// When there is none, or it is another company's.
    pub fn lead_of(self, company_id: &CompanyId, lead_id: &LeadId) -> Result<LeadRecord, Rejection> {
        self.lead(lead_id).filter(|it| it.company_id == *company_id).ok_or(Rejection::UnknownLead)
    }

    /// The leads that have a number or a person's key, in all campaigns of the digest's company.
    pub fn holders(self, digest: &str) -> Vec<LeadRecord> {
        self.holders_of_each(&[digest]).flatten().collect()
    }

    pub(crate) fn holders_of_each(
        self,
        digests: &[&str],
    ) -> impl Iterator<Item = impl Iterator<Item = LeadRecord>> {
        HOLDERS.find(self.0, digests, HOLDER_COUNT_MAX).into_iter().zip(digests).map(move |(ids, digest)| {
            // The index knows only 64 bits of a digest.
            ids.into_iter()
                .filter_map(move |it| self.lead(&it))
                .filter(move |lead| lead.digests().any(|it| it == digest))
        })
    }

    /// The leads that an export or an erasure takes: the holders, and those with this address in their e-mail column.
    pub fn personal_leads(self, digest: &str) -> Vec<LeadRecord> {
        let mut ids = [HOLDERS, EMAILS].map(|it| it.find(self.0, &[digest], usize::MAX).concat()).concat();
        ids.sort();
        ids.dedup();
        ids.iter().filter_map(|it| self.lead(it)).filter(|it| !it.erased).collect()
    }

    /// The refused rows with an address, also the erased ones.
    pub fn refused_rows(self, digest: &str) -> Vec<RefusedRow> {
        below(self.0, &key::refused_rows(digest), Order::Ascending, usize::MAX)
    }

    /// How many leads each list of a campaign has in each class.
    pub fn tallies(self, campaign_id: &CampaignId) -> Vec<LeadTally> {
        below::<Vec<LeadTally>>(self.0, &key::tallies(campaign_id), Order::Ascending, usize::MAX).concat()
    }

    pub fn attempt(self, attempt_id: &AttemptId) -> Option<AttemptRecord> {
        read(self.0, &key::attempt(attempt_id))
    }

    /// The attempts of a campaign that were permitted in `from..to`, oldest first. `after` is the last one of the page before.
    pub fn attempts(
        self,
        campaign_id: &CampaignId,
        from: Timestamp,
        to: Timestamp,
        after: Option<&AttemptRecord>,
        count_max: usize,
    ) -> Vec<AttemptRecord> {
        let key =
            |at: Timestamp, id: &str| key::attempt_time(campaign_id, at.0.clamp(0, 999_999_999_999_999), id);
        let from =
            after.map_or_else(|| key(from, ""), |it| key(it.permitted_at, it.attempt_id.as_str()) + " ");
        let ids: Vec<AttemptId> = between(self.0, &from, &key(to, ""), Order::Ascending, count_max);
        ids.iter().filter_map(|it| self.attempt(it)).collect()
    }

    /// The caller id of an attempt's call; empty without a call.
    pub fn caller_id(self, attempt_id: &AttemptId) -> String {
        read(self.0, &key::caller_id(attempt_id)).unwrap_or_default()
    }

    /// The last answers to each script of an attempt's call, sealed.
    pub fn answers(self, attempt_id: &AttemptId) -> Vec<String> {
        below(self.0, &key::answers(attempt_id, ""), Order::Ascending, usize::MAX)
    }

    pub(crate) fn live(self) -> Vec<(AttemptRecord, CallProgress)> {
        let ids: Vec<AttemptId> = below(self.0, key::LIVE, Order::Ascending, usize::MAX);
        ids.iter().filter_map(|it| Some((self.attempt(it)?, self.progress(it)))).collect()
    }

    pub(crate) fn progress(self, attempt_id: &AttemptId) -> CallProgress {
        read(self.0, &key::progress(attempt_id)).unwrap_or_default()
    }

    pub(crate) fn wrap_up_codes(self, attempt_id: &AttemptId) -> Vec<String> {
        read(self.0, &key::codes(attempt_id)).unwrap_or_default()
    }

    pub(crate) fn lock(self, digest: &str) -> Option<AttemptRecord> {
        self.attempt(&read(self.0, &key::lock(digest))?)
    }

    /// The calls that count for a number or a person, newest first.
    pub(crate) fn history(self, digest: &str) -> Vec<PastCall> {
        below(self.0, &key::history(digest), Order::Descending, HISTORY_LEN_MAX)
    }

    pub(crate) fn number(self, digest: &str) -> NumberRecord {
        read(self.0, &key::number(digest)).unwrap_or_default()
    }

    /// A number's consents, in the order in which they were recorded.
    pub fn consents(self, digest: &str) -> Vec<crate::Consent> {
        self.number(digest).consents
    }

    /// The date of the copy of a registry that a company had at an instant.
    pub fn registry_date(self, company_id: &CompanyId, registry: &str, at: Timestamp) -> Option<Timestamp> {
        let copies: Vec<(Timestamp, Timestamp)> = read(self.0, &key::copies(company_id, registry))?;
        copies.into_iter().filter(|(loaded_at, _)| *loaded_at <= at).map(|(_, dated_at)| dated_at).max()
    }

    /// Whether a number was in that copy, or in a newer one that was being loaded.
    pub(crate) fn is_registered(
        self,
        company_id: &CompanyId,
        registry: &str,
        digest: &str,
        at: Timestamp,
    ) -> bool {
        let entry: Option<(Timestamp, Timestamp)> = read(self.0, &key::registered(registry, digest));
        entry.is_some_and(|(added_at, dated_at)| {
            added_at <= at && Some(dated_at) >= self.registry_date(company_id, registry, at)
        })
    }

    pub(crate) fn groups(self, campaign_id: &CampaignId) -> Vec<LeadGroup> {
        below(self.0, &key::groups(campaign_id), Order::Ascending, usize::MAX)
    }

    /// The waiting leads of a group, due or not.
    pub(crate) fn waiting(self, group: &str, count_max: usize) -> Vec<(Timestamp, LeadId)> {
        below(self.0, &format!("queue/{group}/"), Order::Ascending, count_max)
    }
}
