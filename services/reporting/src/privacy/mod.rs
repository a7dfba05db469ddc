//! Requests of data subjects: finds, exports and erases what is held about a person (ADR 0046).
//!
//! Reporting answers them because it can find a caller's contacts. An erasure's record goes to the journal and then to the key
//! store, before any key is destroyed. The other services follow the records in the key store (ADR 0065).

mod address;
mod export;
mod joined;
mod journal;
mod leads;
mod person;
mod threads;
mod upkeep;
mod values;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1::{EraseCustomerRequest, ExportCustomerRequest, ThreadSummary};
use trunkline_model::facts::{AuditEntry, Company};
use trunkline_model::vocabulary::PhoneNumber;
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_api::v1::privacy_service_server::PrivacyService;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime_host::audit::AuditTrail;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_keys::{ErasedContact, Erasure, KeyStoreError};
use trunkline_runtime_log::archive::Journal;

use self::address::Address;
use self::joined::JoinedAddresses;
use self::leads::{LeadClient, number_records};
use self::person::Detail;
use self::threads::ThreadClient;
use crate::exports::ExportFiles;
use crate::service::ReportingApi;

/// Contacts in the response to a search.
const FOUND_COUNT_MAX: usize = 100;
const ERASURE_PAGE_SIZES: PageSizes = PageSizes::new(1_000, 1_000);
const NAMED_COUNT_MAX: usize = 5;
/// How long an erasure waits for the process to get a lease, as after a start or an election.
const LEASE_WAIT: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(crate) struct PrivacyApi {
    reports: ReportingApi,
    exports: ExportFiles,
    threads: ThreadClient,
    leads: LeadClient,
    journal: Journal,
    audit: AuditTrail,
    mint: IdGenerator,
    schemas: &'static [u8],
}

fn refuse_open(contact_ids: &[String]) -> Result<(), Status> {
    if contact_ids.is_empty() {
        return Ok(());
    }
    let named = contact_ids[..contact_ids.len().min(NAMED_COUNT_MAX)].join(", ");
    let message = format!(
        "nothing was erased: end the calls and close the chats and callbacks first ({} open: {named})",
        contact_ids.len()
    );
    Err(status_of(RejectionKind::FailedPrecondition, "CONTACTS_OPEN", message))
}

fn erased_contact(it: &api::ContactRecord) -> ErasedContact {
    let saved = it.script_answers.iter().map(|it| it.saved_at_ms);
    let last_at_ms = it.notes.iter().map(|note| note.noted_at_ms).chain(saved).fold(it.ended_at_ms, i64::max);
    ErasedContact { contact_id: it.contact_id.clone(), first_at_ms: it.arrived_at_ms, last_at_ms }
}

fn erasure_answer(it: &Erasure) -> api::Erasure {
    api::Erasure {
        erasure_id: it.erasure_id.clone(),
        erased_at_ms: it.erased_at_ms,
        everyone: it.everyone,
        contact_count: it.contact_count,
        thread_count: it.thread_count,
        lead_count: it.lead_count,
        profile_count: it.profile_count,
    }
}

fn thread_answer(it: ThreadSummary) -> api::PersonalThread {
    let ThreadSummary {
        thread_id,
        contact_id,
        last_message_at_ms,
        sender_name,
        sender_address,
        subject,
        whole,
    } = it;
    api::PersonalThread {
        thread_id,
        contact_id,
        last_message_at_ms,
        sender_name,
        sender_address,
        subject,
        whole,
    }
}

/// Audits that an erasure will be completed. A request is audited only with its answer, which a failure or a crash may prevent.
fn audit_begun(audit: &AuditTrail, it: &Erasure) {
    let whose = if it.everyone { "every customer" } else { "one person" };
    let Erasure { contact_count, thread_count, lead_count, .. } = it;
    audit.note(AuditEntry {
        action: "erasure_begun".to_owned(),
        actor_kind: "command".to_owned(),
        actor: "reporting".to_owned(),
        company_id: it.company_id.clone(),
        subject: it.erasure_id.clone(),
        detail: format!("{whose}; contacts: {contact_count}, threads: {thread_count}, leads: {lead_count}"),
        ..AuditEntry::default()
    });
}

impl PrivacyApi {
    pub(crate) fn new(
        reports: ReportingApi,
        exports: ExportFiles,
        audit: AuditTrail,
        platform: &Platform,
    ) -> Self {
        Self {
            audit,
            reports,
            exports,
            threads: ThreadClient::new(platform),
            leads: LeadClient::new(platform),
            journal: platform.journal.clone(),
            mint: platform.mint.clone(),
            schemas: platform.schemas,
        }
    }

    /// The last definition of a company, which may have been removed.
    async fn company(&self, company_id: String) -> Result<Company, Status> {
        let company = self.reports.blocking(move |it| {
            let company_id = it.known_company(&company_id)?;
            let company = it.configuration()?.directory.last_company(&company_id, it.clock.now()).cloned();
            company.ok_or_else(|| status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "no such company"))
        });
        Ok(company.await?.into_inner())
    }

    /// Fills in the erasure, which is not recorded when nothing was held. Returns the joined addresses.
    async fn erase_person(
        &self,
        company: &Company,
        addresses: Vec<Address>,
        erasure: &mut Erasure,
    ) -> Result<JoinedAddresses, Status> {
        let person = self.person(company, addresses, Detail::Ids).await?;
        let (company_id, contact_ids) =
            (company.company_id.clone(), self.contact_ids(company, &person).await?);
        let read = self.reports.blocking(move |it| {
            let (mut contacts, mut numbers, mut open) = (Vec::new(), BTreeSet::new(), Vec::new());
            for contact_id in &contact_ids {
                let Some(record) = it.contact_of(&company_id, contact_id)? else { continue };
                contacts.push(erased_contact(&record));
                numbers.extend(PhoneNumber::kept(&record.caller).ok());
                open.extend((record.ended_at_ms == 0).then_some(record.contact_id));
            }
            refuse_open(&open).map(|()| (contacts, numbers))
        });
        let (contacts, mut numbers) = read.await?.into_inner();
        let joined = Box::pin(self.joined(company, &person, None)).await;
        (erasure.contact_count, erasure.contacts) = (contacts.len() as u64, contacts);
        (erasure.lead_count, erasure.thread_count) = (person.lead_count(), person.thread_count());
        erasure.profile_count = person.threads.profiles.len() as u32;
        erasure.contacts.extend(person.leads.iter().flat_map(|it| &it.sealed).map(|it| ErasedContact {
            contact_id: it.key_id.clone(),
            first_at_ms: it.first_at_ms,
            last_at_ms: it.last_at_ms,
        }));
        erasure.threads.extend(person.threads.thread_ids);
        erasure.customers.extend(person.threads.customer_ids);
        erasure.dedup_digests.extend(person.threads.dedup_digests);
        erasure.address_digests.extend(person.threads.address_digests);
        for part in person.threads.parts {
            erasure.add_part(part.thread_id, part.message_ids, part.received_message_ids);
        }
        if erasure.contacts.is_empty() && erasure.thread_count == 0 && erasure.customers.is_empty() {
            return Ok(joined);
        }
        numbers.extend(person.addresses.iter().filter_map(Address::number).cloned());
        self.record(company, erasure, &Vec::from_iter(numbers)).await?;
        for address in person.addresses.iter().filter_map(Address::of_leads) {
            self.leads.erase(company, Some(address)).await?;
        }
        Ok(joined)
    }

    /// Records an erasure, destroys its keys, and has channels do its part. Once the journal has it, it is completed in any case.
    async fn record(
        &self,
        company: &Company,
        erasure: &Erasure,
        numbers: &[PhoneNumber],
    ) -> Result<(), Status> {
        journal::write(&self.journal, erasure).await?;
        audit_begun(&self.audit, erasure);
        match Box::pin(self.reports.keys.erase(&company.company_id, erasure.clone(), numbers)).await {
            Err(KeyStoreError::Unavailable(_) | KeyStoreError::Refused(_))
                if self.journal.is_configured() =>
            {
                let id = &erasure.erasure_id;
                let message = format!(
                    "the key store cannot be used now; the journal has the erasure {id}, which is completed when it is back"
                );
                return Err(status_of(RejectionKind::Unavailable, "KEY_STORE_UNAVAILABLE", message));
            }
            erased => erased?,
        }
        let request = EraseCustomerRequest {
            company_id: erasure.company_id.clone(),
            address: String::new(),
            everyone: erasure.everyone,
            erasure_id: erasure.erasure_id.clone(),
        };
        self.threads.erase(company.cell, request).await
    }

    async fn erase_everyone(&self, company: &Company, erasure: &mut Erasure) -> Result<(), Status> {
        let (company_id, to_ms) = (company.company_id.clone(), erasure.erased_at_ms + 1);
        let counted = self.reports.blocking(move |it| {
            let open = it.live_contacts(&it.cells_of(company_id.as_str())?, &company_id)?;
            let open: Vec<String> = open.iter().map(|it| it.contact_id.to_string()).collect();
            refuse_open(&open)?;
            let all = api::ListContactsRequest {
                company_id: company_id.to_string(),
                page_size: 1,
                to_ms,
                ..Default::default()
            };
            Ok(it.contacts(&all)?.total_count)
        });
        (erasure.everyone, erasure.contact_count) = (true, counted.await?.into_inner());
        // Channels of an earlier release requires an address, and counts nothing.
        let (company_id, address) = (erasure.company_id.clone(), erasure.company_id.clone());
        let request = ExportCustomerRequest { company_id, address, everyone: true, ..Default::default() };
        erasure.thread_count = self.threads.export(company.cell, request).await?.thread_count;
        erasure.ids_until_ms = erasure.erased_at_ms;
        self.reports.keys.name_trees(erasure).await?;
        self.record(company, erasure, &[]).await?;
        self.leads.erase(company, None).await
    }
}

#[tonic::async_trait]
impl PrivacyService for PrivacyApi {
    async fn find_personal_data(
        &self,
        request: Request<api::FindPersonalDataRequest>,
    ) -> Result<Response<api::FindPersonalDataResponse>, Status> {
        let request = request.into_inner();
        let company = self.company(request.company_id).await?;
        let addresses = Address::parse_all(&request.address, &request.other_addresses)?;
        let person = self.person(&company, addresses, Detail::Ids).await?;
        let contact_ids = self.contact_ids(&company, &person).await?;
        let joined = Box::pin(self.joined(&company, &person, Some(contact_ids.len()))).await;
        let numbers: Vec<(u32, bool)> = person.leads.iter().map(number_records).collect();
        let mut found = api::FindPersonalDataResponse {
            contact_count: contact_ids.len() as u64,
            thread_count: person.thread_count(),
            profile_count: person.threads.profiles.len() as u32,
            lead_count: person.lead_count(),
            other_row_count: person.other_row_count(),
            consent_count: numbers.iter().map(|(consent_count, _)| consent_count).sum(),
            do_not_call: numbers.iter().any(|(_, do_not_call)| *do_not_call),
            addresses: joined.listed,
            addresses_truncated: joined.truncated,
            threads: person.threads.summaries.into_iter().map(thread_answer).collect(),
            ..Default::default()
        };
        let (company_id, addresses) = (company.company_id, person.addresses);
        let counted = self.reports.blocking(move |it| {
            let directory = it.configuration()?.directory;
            let blocked = |number| directory.blocked(number, Some(&company_id), it.clock.now());
            found.blocklisted = addresses.iter().filter_map(Address::number).any(blocked);
            for contact_id in &contact_ids {
                let Some(record) = it.contact_of(&company_id, contact_id)? else { continue };
                let voicemail = it.folder(&company_id, contact_id)?.record.and_then(|it| it.voicemail);
                found.voicemail_count += u32::from(voicemail.is_some());
                found.note_count += record.notes.len() as u32;
                found.open_contact_ids.extend((record.ended_at_ms == 0).then(|| record.contact_id.clone()));
                found.contacts.extend((found.contacts.len() < FOUND_COUNT_MAX).then_some(record));
            }
            Ok(found)
        });
        counted.await
    }

    async fn export_personal_data(
        &self,
        request: Request<api::ExportPersonalDataRequest>,
    ) -> Result<Response<api::ExportPersonalDataResponse>, Status> {
        Box::pin(self.export_page(request.into_inner())).await.map(Response::new)
    }

    async fn erase_personal_data(
        &self,
        request: Request<api::ErasePersonalDataRequest>,
    ) -> Result<Response<api::ErasePersonalDataResponse>, Status> {
        let api::ErasePersonalDataRequest { company_id, address, other_addresses, everyone_of } =
            request.into_inner();
        let company = self.company(company_id).await?;
        let addresses = match (address.is_empty() && other_addresses.is_empty(), everyone_of.as_str()) {
            (_, "") => Some(Address::parse_all(&address, &other_addresses)?),
            (true, named) if named == company.company_id.as_str() => None,
            _ => {
                let message = "everyone_of must repeat the company's id, and excludes address";
                return Err(status_of(RejectionKind::InvalidArgument, "NOT_CONFIRMED", message));
            }
        };
        if company.recordings_held {
            let message =
                format!("nothing was erased: {} is under legal hold (`retention.hold`)", company.company_id);
            return Err(status_of(RejectionKind::FailedPrecondition, "LEGAL_HOLD", message));
        }
        // Also refuses a cluster without a key store, before anything is erased.
        self.reports.keys.refresh().await?;
        // An erasure with a time in the future would also cover the contacts until then.
        if deadline::timeout(LEASE_WAIT, self.reports.clock.until_agreed()).await.is_err() {
            return Err(Status::unavailable(
                "nothing was erased: this process has no lease from agent-state",
            ));
        }
        let mut erasure = Erasure {
            erasure_id: format!("ers_{}", self.mint.name()),
            company_id: company.company_id.to_string(),
            erased_at_ms: self.reports.clock.now().0,
            ..Erasure::default()
        };
        // A task of its own, so that a client that gives up does not interrupt it.
        let privacy = self.clone();
        let erased = tokio::spawn(async move {
            let joined = match addresses {
                Some(addresses) => privacy.erase_person(&company, addresses, &mut erasure).await?,
                None => privacy
                    .erase_everyone(&company, &mut erasure)
                    .await
                    .map(|()| JoinedAddresses::default())?,
            };
            let answer = api::ErasePersonalDataResponse {
                erasure: Some(erasure_answer(&erasure)),
                left_addresses: joined.left(),
                left_addresses_truncated: joined.truncated,
            };
            let Erasure { erasure_id, contact_count, thread_count, .. } = &erasure;
            tracing::info!(erasure_id, contact_count, thread_count, "erased personal data");
            // A file that is being written now is left to `maintain`.
            privacy.exports.rewrite(Arc::new(erasure)).await;
            Ok(Response::new(answer))
        });
        erased.await.map_err(|_| Status::internal("the erasure broke off"))?
    }

    async fn list_erasures(
        &self,
        request: Request<api::ListErasuresRequest>,
    ) -> Result<Response<api::ListErasuresResponse>, Status> {
        let request = request.into_inner();
        let pager = Pager::new(request.page_size, &request.page_token, ERASURE_PAGE_SIZES)?;
        let company = self.company(request.company_id).await?;
        let all = self.reports.keys.erasures();
        let ours = all.iter().rev().filter(|it| it.company_id == company.company_id.as_str());
        let (page, next_page_token) = pager.page(ours, |it| Reverse(it.erasure_id.clone()));
        Ok(Response::new(api::ListErasuresResponse {
            next_page_token,
            erasures: page.into_iter().map(|it| erasure_answer(it)).collect(),
            encrypted: self.reports.keys.is_configured(),
            held: company.recordings_held,
            personal_day_count: company.personal_day_count,
        }))
    }
}
