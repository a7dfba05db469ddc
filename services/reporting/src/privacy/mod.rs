//! Requests of data subjects: finds, exports and erases what is held about a person (ADR 0046).
//!
//! Reporting answers them because it can find a caller's contacts. An erasure's record goes to the journal and then to the key
//! store, before any key is destroyed. The other services follow the records in the key store (ADR 0065).

mod address;
mod journal;
mod leads;
mod threads;
mod upkeep;
mod values;

use std::cmp::Reverse;
use std::sync::Arc;

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1::{EraseCustomerRequest, ExportCustomerRequest, ExportCustomerResponse};
use trunkline_dialler_api::v1::ExportLeadsResponse;
use trunkline_model::facts::{AnyFact, Company, ContactFact};
use trunkline_model::vocabulary::{ContactId, PhoneNumber};
use trunkline_quality_api::v1::ExportCommentsRequest;
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_api::v1::privacy_service_server::PrivacyService;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::paging::{PageSizes, Pager, malformed_token};
use trunkline_runtime_host::platform::{Platform, stored_fields};
use trunkline_runtime_keys::{ErasedContact, Erasure, KeyStoreError};
use trunkline_runtime_log::archive::Journal;

use self::address::Address;
use self::leads::{LeadClient, number_records};
use self::threads::ThreadClient;
use crate::exports::ExportFiles;
use crate::service::ReportingApi;
use crate::story;

/// Contacts in the response to a search, and on a page of an export.
const FOUND_COUNT_MAX: usize = 100;
const EXPORT_PAGE_LEN: usize = 50;
const ERASURE_PAGE_SIZES: PageSizes = PageSizes::new(1_000, 1_000);
const NAMED_COUNT_MAX: usize = 5;

#[derive(Clone)]
pub(crate) struct PrivacyApi {
    reports: ReportingApi,
    exports: ExportFiles,
    threads: ThreadClient,
    leads: LeadClient,
    journal: Journal,
    mint: IdGenerator,
    schemas: &'static [u8],
}

struct Person {
    /// Newest first.
    contacts: Vec<api::ContactRecord>,
    threads: ExportCustomerResponse,
    leads: ExportLeadsResponse,
}

impl Person {
    fn open_contact_ids(&self) -> Vec<String> {
        self.contacts.iter().filter(|it| it.ended_at_ms == 0).map(|it| it.contact_id.clone()).collect()
    }
}

/// The person's own threads, and the others that hold something of the person.
fn thread_count(held: &ExportCustomerResponse) -> u32 {
    (held.thread_ids.len() + held.parts.len()) as u32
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
    }
}

impl PrivacyApi {
    pub(crate) fn new(reports: ReportingApi, exports: ExportFiles, platform: &Platform) -> Self {
        Self {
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
            let book = it.book.lock();
            let company_id = it.known_company(&book, &company_id)?;
            let company = book.directory.last_company(&company_id, it.clock.now()).cloned();
            company.ok_or_else(|| status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "no such company"))
        });
        Ok(company.await?.into_inner())
    }

    async fn person(&self, company: &Company, address: &Address) -> Result<Person, Status> {
        let request = ExportCustomerRequest {
            company_id: company.company_id.to_string(),
            address: address.of_threads().to_owned(),
            everyone: false,
        };
        let threads = self.threads.export(company.cell, request).await?;
        let leads = match address.of_leads() {
            Some(address) => self.leads.export(company, address).await?,
            None => ExportLeadsResponse::default(),
        };
        let mut named: Vec<ContactId> = threads.contact_ids.iter().filter_map(|it| it.parse().ok()).collect();
        let (company_id, address) = (company.company_id.clone(), address.clone());
        let contacts = self.reports.blocking(move |it| {
            let mut contacts = Vec::new();
            match address {
                Address::Number(number) => contacts = it.contacts_of_number(&company_id, &number)?,
                Address::Contact(contact_id) => named.push(contact_id),
                Address::Other(_) => {}
            }
            for contact_id in named {
                contacts
                    .extend(it.contact_of(&company_id, &contact_id)?.filter(|record| !it.is_erased(record)));
            }
            contacts.sort_by(|a, b| (b.arrived_at_ms, &b.contact_id).cmp(&(a.arrived_at_ms, &a.contact_id)));
            contacts.dedup_by(|a, b| a.contact_id == b.contact_id);
            Ok(contacts)
        });
        Ok(Person { contacts: contacts.await?.into_inner(), threads, leads })
    }

    async fn exported(&self, contact: api::ContactRecord) -> Result<api::ExportedContact, Status> {
        let contact_id =
            ContactId::parse(&contact.contact_id).map_err(|error| Status::internal(error.to_string()))?;
        let wanted = contact_id.clone();
        let folder = self.reports.blocking(move |it| it.folder(&wanted)).await?.into_inner();
        let voicemail_left = folder.record.is_some_and(|it| it.voicemail.is_some());
        let records = story::records(&self.reports.log, folder.story).await;
        let records = records
            .map_err(|error| status_of(RejectionKind::Unavailable, "LOG_UNREADABLE", error.to_string()))?;
        let values =
            values::of_contact(stored_fields(self.schemas), &self.reports.keys, &contact_id, &records)
                .await?;
        let recordings = records.iter().flat_map(|it| &it.facts).filter(|it| {
            matches!(&it.fact, AnyFact::Contacts(fact @ ContactFact::RecordingStarted { .. }) if *fact.contact_id() == contact_id)
        });
        let recording_count = recordings.count() as u32;
        Ok(api::ExportedContact { contact: Some(contact), values, recording_count, voicemail_left })
    }

    /// Returns the erasure, which is not recorded when nothing was held.
    async fn erase_person(
        &self,
        company: &Company,
        address: &Address,
        mut erasure: Erasure,
    ) -> Result<Erasure, Status> {
        let person = self.person(company, address).await?;
        refuse_open(&person.open_contact_ids())?;
        erasure.contacts = person.contacts.iter().map(erased_contact).collect();
        erasure.contact_count = person.contacts.len() as u64;
        erasure.lead_count = person.leads.lead_count;
        erasure.contacts.extend(person.leads.sealed.iter().map(|it| ErasedContact {
            contact_id: it.key_id.clone(),
            first_at_ms: it.first_at_ms,
            last_at_ms: it.last_at_ms,
        }));
        erasure.thread_count = thread_count(&person.threads);
        erasure.threads.extend(person.threads.thread_ids);
        erasure.customers.extend(person.threads.customer_ids);
        erasure.dedup_digests.extend(person.threads.dedup_digests);
        for part in person.threads.parts {
            erasure.add_part(part.thread_id, part.message_ids, part.received_message_ids);
        }
        let mut numbers: Vec<PhoneNumber> =
            person.contacts.iter().filter_map(|it| PhoneNumber::kept(&it.caller).ok()).collect();
        if let Address::Number(number) = address {
            numbers.push(number.clone());
        }
        numbers.sort();
        numbers.dedup();
        if erasure.contacts.is_empty() && erasure.thread_count == 0 && erasure.customers.is_empty() {
            return Ok(erasure);
        }
        self.record(company, &erasure, address.of_threads(), &numbers).await?;
        if let Some(address) = address.of_leads() {
            self.leads.erase(company, Some(address)).await?;
        }
        Ok(erasure)
    }

    /// Records an erasure, destroys its keys, and has channels do its part. Once the journal has it, it is completed in any case.
    async fn record(
        &self,
        company: &Company,
        erasure: &Erasure,
        address: &str,
        numbers: &[PhoneNumber],
    ) -> Result<(), Status> {
        journal::write(&self.journal, erasure).await?;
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
            address: address.to_owned(),
            everyone: erasure.everyone,
            erasure_id: erasure.erasure_id.clone(),
        };
        self.threads.erase(company.cell, request).await
    }

    async fn erase_everyone(&self, company: &Company, mut erasure: Erasure) -> Result<Erasure, Status> {
        let (company_id, to_ms) = (company.company_id.clone(), erasure.erased_at_ms + 1);
        let counted = self.reports.blocking(move |it| {
            let open: Vec<String> = {
                let book = it.book.lock();
                let open =
                    book.reporting.contacts.live().filter(|it| it.company_id.as_ref() == Some(&company_id));
                open.map(|it| it.contact_id.to_string()).collect()
            };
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
        let request = ExportCustomerRequest { company_id, address, everyone: true };
        erasure.thread_count = self.threads.export(company.cell, request).await?.thread_count;
        erasure.ids_until_ms = erasure.erased_at_ms;
        self.reports.keys.name_trees(&mut erasure).await?;
        self.record(company, &erasure, "", &[]).await?;
        self.leads.erase(company, None).await?;
        Ok(erasure)
    }
}

#[tonic::async_trait]
impl PrivacyService for PrivacyApi {
    async fn find_personal_data(
        &self,
        request: Request<api::FindPersonalDataRequest>,
    ) -> Result<Response<api::FindPersonalDataResponse>, Status> {
        let request = request.into_inner();
        let (company, address) = (self.company(request.company_id).await?, Address::parse(&request.address)?);
        let person = self.person(&company, &address).await?;
        let open_contact_ids = person.open_contact_ids();
        let Person { mut contacts, threads, leads } = person;
        let (consent_count, do_not_call) = number_records(&leads);
        let found = self.reports.blocking(move |it| {
            let blocklisted = matches!(&address, Address::Number(number)
                if it.book.lock().directory.blocked(number, Some(&company.company_id), it.clock.now()));
            let mut voicemail_count = 0;
            for contact_id in contacts.iter().filter_map(|contact| contact.contact_id.parse().ok()) {
                voicemail_count +=
                    u32::from(it.folder(&contact_id)?.record.is_some_and(|it| it.voicemail.is_some()));
            }
            let (contact_count, note_count) =
                (contacts.len() as u64, contacts.iter().map(|it| it.notes.len() as u32).sum());
            contacts.truncate(FOUND_COUNT_MAX);
            Ok(api::FindPersonalDataResponse {
                contacts,
                contact_count,
                open_contact_ids,
                note_count,
                voicemail_count,
                thread_count: thread_count(&threads),
                blocklisted,
                lead_count: leads.lead_count,
                consent_count,
                do_not_call,
            })
        });
        found.await
    }

    async fn export_personal_data(
        &self,
        request: Request<api::ExportPersonalDataRequest>,
    ) -> Result<Response<api::ExportPersonalDataResponse>, Status> {
        let request = request.into_inner();
        let (company, address) = (self.company(request.company_id).await?, Address::parse(&request.address)?);
        let Person { mut contacts, threads, leads } = self.person(&company, &address).await?;
        // Unlike a list's, this token names the first contact of its page.
        let first = match request.page_token.as_str() {
            "" => 0,
            token => contacts.iter().position(|it| it.contact_id == token).ok_or_else(malformed_token)?,
        };
        let mut page = api::ExportPersonalDataResponse {
            next_page_token: contacts
                .get(first + EXPORT_PAGE_LEN)
                .map(|it| it.contact_id.clone())
                .unwrap_or_default(),
            threads_json: if first == 0 && thread_count(&threads) > 0 { threads.json } else { String::new() },
            leads_json: if first == 0 && leads.lead_count > 0 { leads.json } else { String::new() },
            number_json: if first == 0 { leads.number_json } else { String::new() },
            contacts: Vec::new(),
        };
        contacts.truncate(first + EXPORT_PAGE_LEN);
        for contact in contacts.split_off(first) {
            let (contact_id, at_ms) = (contact.contact_id.clone(), contact.ended_at_ms);
            let request = ExportCommentsRequest { company_id: company.company_id.to_string(), contact_id };
            let mut exported = self.exported(contact).await?;
            exported.values.extend(self.reports.quality.comments(company.cell, request, at_ms).await?);
            page.contacts.push(exported);
        }
        Ok(Response::new(page))
    }

    async fn erase_personal_data(
        &self,
        request: Request<api::ErasePersonalDataRequest>,
    ) -> Result<Response<api::ErasePersonalDataResponse>, Status> {
        let api::ErasePersonalDataRequest { company_id, address, everyone_of } = request.into_inner();
        let company = self.company(company_id).await?;
        let address = match (address.is_empty(), everyone_of.as_str()) {
            (_, "") => Some(Address::parse(&address)?),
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
        let erasure = Erasure {
            erasure_id: format!("ers_{}", self.mint.name()),
            company_id: company.company_id.to_string(),
            erased_at_ms: self.reports.clock.now().0,
            ..Erasure::default()
        };
        // A task of its own, so that a client that gives up does not interrupt it.
        let privacy = self.clone();
        let erased = tokio::spawn(async move {
            let erasure = match &address {
                Some(address) => privacy.erase_person(&company, address, erasure).await?,
                None => privacy.erase_everyone(&company, erasure).await?,
            };
            let answer = erasure_answer(&erasure);
            // A file that is being written now is left to `maintain`.
            privacy.exports.rewrite(Arc::new(erasure)).await;
            Ok::<_, Status>(answer)
        });
        let erasure = erased.await.map_err(|_| Status::internal("the erasure broke off"))??;
        let api::Erasure { erasure_id, contact_count, thread_count, .. } = &erasure;
        tracing::info!(erasure_id, contact_count, thread_count, "erased personal data");
        Ok(Response::new(api::ErasePersonalDataResponse { erasure: Some(erasure) }))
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
