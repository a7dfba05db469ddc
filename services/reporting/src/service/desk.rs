//! A contact at an agent's desk: the customer's last contacts, and what the client wants agents to say and to record.

use prost::Message;
use tonic::{Code, Response, Status};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, LogName, PhoneNumber, QueueId};
use trunkline_proto::convert::{recording_rule, wrap_up_code};
use trunkline_reporting_api::v1::{
    CellQuery, GetDeskContactRequest, GetDeskContactResponse, ListContactsRequest, PastContact,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_log::LogError;

use super::answers::record_answer;
use super::cells::{BookQuery, Emit, QueryArgs, QueryContext, QueryRow, only};
use super::scripts::{desk_script, scripts_of};
use super::{ReportingApi, bad_id, final_result};
use crate::book::ReportState;
use crate::rows::{FolderRow, RowError, StoredContact, Story};
use crate::story::{self, ContactStory};

/// Earlier contacts of the same customer that are shown, at most.
const PAST_MAX: u32 = 10;

/// The company and queue of a contact at a desk. Contacts answered before a restart are found through the fold of work.
pub(super) fn place(
    book: &ReportState,
    agent_id: &AgentId,
    contact_id: &ContactId,
) -> Option<(CompanyId, QueueId)> {
    if let Some(place) = book.desks.place(agent_id, contact_id) {
        return Some(place.clone());
    }
    let offers = book.reporting.agents.fold.agents().get(agent_id)?.offers();
    let (subject, _) = offers.into_iter().find(|(it, _)| it.contact_id.as_ref() == Some(contact_id))?;
    Some((subject.company_id.clone(), subject.queue_id.clone()))
}

pub(super) fn not_at_desk() -> Status {
    let reason = "the agent is not offered this contact, and neither serves nor wraps it up";
    status_of(RejectionKind::NotFound, "NOT_AT_DESK", reason)
}

/// An empty story when the log cannot be read now, so that the agent still sees the rest.
fn or_empty(contact_id: &ContactId, told: Result<ContactStory, LogError>) -> ContactStory {
    told.unwrap_or_else(|error| {
        tracing::warn!(%contact_id, %error, "could not read the facts of a contact");
        ContactStory::default()
    })
}

/// The part of the response that needs no log reads, and the log positions for the rest.
struct Desk {
    answer: GetDeskContactResponse,
    /// The queue's template.
    screen_pop: String,
    story: Story,
    past: Vec<(ContactId, Story)>,
}

impl ReportingApi {
    pub(super) async fn desk_contact(
        &self,
        request: GetDeskContactRequest,
    ) -> Result<Response<GetDeskContactResponse>, Status> {
        let agent_id = AgentId::parse(&request.agent_id).map_err(|error| bad_id(&error))?;
        let contact_id = ContactId::parse(&request.contact_id).map_err(|error| bad_id(&error))?;
        let wanted = contact_id.clone();
        let Desk { mut answer, screen_pop, story, past } =
            self.blocking(move |it| it.desk(&agent_id, &wanted)).await?.into_inner();
        let live = story.into_iter().filter(|((log, ..), _)| *log != LogName::Routing);
        let ContactStory { notes, call, steps, .. } =
            or_empty(&contact_id, story::tell(&self.log, Some(&self.keys), &contact_id, live).await);
        answer.notes = notes;
        answer.set_recording_state(call.recording);
        answer.set_consultation_state(call.consultation);
        answer.consulted_agent_id = call.consulted.map(|it| it.to_string()).unwrap_or_default();
        let told =
            past.into_iter().map(|(contact_id, story)| async move { self.notes(&contact_id, story).await });
        let told = futures::future::join_all(told).await;
        for (past, ContactStory { notes, wrap_up_code, .. }) in answer.past_contacts.iter_mut().zip(told) {
            past.wrap_up_code =
                past.contact.as_ref().map(|it| final_result(it, wrap_up_code)).unwrap_or_default();
            past.notes = notes;
        }
        if let Some(contact) = &answer.contact {
            answer.screen_pop_url = super::screen_pop::url(&screen_pop, contact, &request.agent_id, &steps);
        }
        Ok(Response::new(answer))
    }

    /// What agents wrote about a contact.
    async fn notes(&self, contact_id: &ContactId, story: Story) -> ContactStory {
        or_empty(contact_id, story::notes(&self.log, &self.keys, contact_id, story).await)
    }

    fn desk(&self, agent_id: &AgentId, contact_id: &ContactId) -> Result<Desk, Status> {
        let (story, mut answer, scripts, company_id, screen_pop) = {
            let contact = self.at_desk(agent_id, contact_id)?;
            let (directory, now) = (self.configuration()?.directory, self.clock.now());
            let scripts = scripts_of(&directory, &contact, now);
            let DeskContact { company_id, queue_id, folder: StoredContact { record, work, story } } = contact;
            let record = record.ok_or_else(not_at_desk)?;
            let company = directory.last_company(&company_id, now);
            let queue = directory.last_queue(&queue_id, now);
            let answer = GetDeskContactResponse {
                contact: Some(record_answer(&record, &work)),
                agent_public_name: directory
                    .last_agent(agent_id, now)
                    .map(|it| it.public_name.clone())
                    .unwrap_or_default(),
                company_name: company.map(|it| it.name.clone()).unwrap_or_default(),
                queue_name: queue.map(|it| it.name.clone()).unwrap_or_default(),
                wrap_up_codes: company
                    .iter()
                    .flat_map(|it| it.wrap_up_codes.iter().filter_map(wrap_up_code))
                    .collect(),
                recording: queue.map_or(0, |it| recording_rule(it.recording)),
                wrap_up_code_required: queue.is_some_and(|it| it.wrap_up_code_required),
                ..GetDeskContactResponse::default()
            };
            (story, answer, scripts, company_id, queue.map(|it| it.screen_pop.clone()).unwrap_or_default())
        };
        let mut past = Vec::new();
        answer.contact.iter_mut().for_each(|it| self.show_record(it));
        let saved = answer.contact.as_ref().map(|it| it.script_answers.as_slice()).unwrap_or_default();
        answer.scripts = scripts.iter().map(|it| desk_script(it, saved)).collect();
        if let Some(caller) = answer.contact.as_ref().and_then(|it| PhoneNumber::kept(&it.caller).ok()) {
            // While the key store or a former cell is away, the agent still sees the contact.
            let earlier = match self.of_caller(&company_id, &caller) {
                Err(status) if status.code() == Code::Unavailable => Vec::new(),
                earlier => earlier?,
            };
            for it in earlier {
                let Some(id) = ContactId::parse(&it.contact_id).ok().filter(|id| id != contact_id) else {
                    continue;
                };
                past.push((id.clone(), self.folder(&company_id, &id)?.story));
                answer.past_contacts.push(PastContact { contact: Some(it), ..PastContact::default() });
            }
        }
        past.truncate(PAST_MAX as usize);
        answer.past_contacts.truncate(PAST_MAX as usize);
        Ok(Desk { answer, screen_pop, story, past })
    }

    /// The last contacts of a caller with a company, newest first.
    fn of_caller(
        &self,
        company_id: &CompanyId,
        caller: &PhoneNumber,
    ) -> Result<Vec<trunkline_reporting_api::v1::ContactRecord>, Status> {
        let request = ListContactsRequest {
            company_id: company_id.to_string(),
            page_size: PAST_MAX + 1,
            ..ListContactsRequest::default()
        };
        Ok(self.contacts_from(&request, caller.reveal())?.contacts)
    }

    pub(super) fn at_desk(&self, agent_id: &AgentId, contact_id: &ContactId) -> Result<DeskContact, Status> {
        let (agent_ids, contact_ids) = (vec![agent_id.to_string()], vec![contact_id.to_string()]);
        let args = QueryArgs { agent_ids, contact_ids, ..QueryArgs::default() };
        let found = self
            .find_row(&self.cells_of(agent_id.as_str())?, &DESK_CONTACT, &args)?
            .ok_or_else(not_at_desk)?;
        self.known_company(found.company_id.as_str()).map(|_| found)
    }
}

/// A contact with the company and the queue for which an agent has it.
pub(crate) struct DeskContact {
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub folder: StoredContact,
}

pub(super) const DESK_CONTACT: BookQuery<DeskContact> = BookQuery(CellQuery::DeskContact, desk_contact);

fn desk_contact(cell: QueryContext<'_>, emit: Emit<'_, DeskContact>) -> Result<(), Status> {
    let agent_id = AgentId::parse(only(&cell.args.agent_ids)).map_err(|error| bad_id(&error))?;
    let contact_id = ContactId::parse(only(&cell.args.contact_ids)).map_err(|error| bad_id(&error))?;
    let book = cell.book.lock();
    let Some((company_id, queue_id)) = place(&book, &agent_id, &contact_id) else { return Ok(()) };
    let folder = book.folder(&contact_id);
    drop(book);
    emit(DeskContact { company_id, queue_id, folder })
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct DeskRow {
    #[prost(string, tag = "1")]
    company_id: String,
    #[prost(string, tag = "2")]
    queue_id: String,
    #[prost(message, required, tag = "3")]
    folder: FolderRow,
}

impl QueryRow for DeskContact {
    type Wire = DeskRow;

    fn into_wire(self) -> DeskRow {
        let (company_id, queue_id) = (self.company_id.to_string(), self.queue_id.to_string());
        DeskRow { company_id, queue_id, folder: self.folder.into_wire() }
    }

    fn from_wire(row: DeskRow) -> Result<Self, RowError> {
        Ok(Self {
            company_id: row.company_id.parse()?,
            queue_id: row.queue_id.parse()?,
            folder: row.folder.try_into()?,
        })
    }
}
