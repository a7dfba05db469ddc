//! Removes from an answer what is about a company, queue or agent outside the principal's limit.

use std::sync::Arc;

use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use tonic::Status;
use trunkline_agent_state_api::v1::{AgentActivity, AgentView};
use trunkline_gateway_rules::{ContactParties, ContactUse, IdKind, SupervisorScope};
use trunkline_reporting_api::v1::GetAgentDayResponse;
use trunkline_runtime::grpc::{RejectionKind, reason_of, status_of};

use super::{outside, text};
use crate::upstream::Upstreams;

/// The fields that say whose a message is. The first that is set counts.
pub(super) const OWNERS: [(&str, IdKind); 4] = [
    ("company_id", IdKind::Company),
    ("queue_id", IdKind::Queue),
    ("campaign_id", IdKind::Campaign),
    ("staff_group_id", IdKind::StaffGroup),
];
/// What a staff group's forecast reveals. Less the own companies' part, it is the forecast of the others.
const NEED_FIELDS: [&str; 6] =
    ["needed_count", "missing_count", "need_problem", "shortfalls", "shortfall_count", "shortfall"];

/// What a principal gets of the answers to an admitted request.
#[derive(Debug, Clone)]
pub(crate) enum AnswerFilter {
    /// The principal has no limit, or the service has selected the answer for this person.
    Whole,
    /// The principal asks about its own work as an agent.
    OwnWork,
    /// All of this company.
    Company(String),
    Supervisor {
        scope: Arc<SupervisorScope>,
        /// The agent of the request; may be empty.
        agent_id: String,
        /// Whether the request's staff group also serves a company outside the scope.
        shared_staff_group: bool,
    },
}

impl AnswerFilter {
    /// Whether a service's list may have rows that the principal does not get.
    pub(crate) fn drops_rows(&self) -> bool {
        matches!(self, Self::Supervisor { .. })
    }

    /// Filters a service's refusal. To an agent, a live contact of others looks like one that does not exist.
    pub(crate) fn refusal(&self, status: Status) -> Status {
        if matches!(self, Self::OwnWork) && matches!(reason_of(&status), Some("NOT_THEIRS" | "CONTACT_GONE"))
        {
            return status_of(RejectionKind::NotFound, "CONTACT_GONE", "the agent has no such live contact");
        }
        status
    }

    /// Filters an answer, or a message of a stream.
    ///
    /// # Errors
    /// NOT_FOUND when all of it is another company's, or the status of a service that could not resolve a call.
    pub(crate) async fn apply(
        &self,
        upstreams: &Upstreams,
        answer: &mut DynamicMessage,
    ) -> Result<(), Status> {
        if matches!(self, Self::Whole | Self::OwnWork) {
            return Ok(());
        }
        if self.judge(answer, "company_id", IdKind::Company) == Some(false) {
            return Err(outside());
        }
        let call_covered = self.covers_call(upstreams, answer).await?;
        self.filter(answer, call_covered);
        Ok(())
    }

    /// Whether the answer has an agent's call that is within the scope. A call does not name its company.
    async fn covers_call(&self, upstreams: &Upstreams, answer: &DynamicMessage) -> Result<bool, Status> {
        let (Self::Supervisor { scope, agent_id, .. }, Some(call)) = (self, part(answer, "call")) else {
            return Ok(false);
        };
        if call.has_field_by_name("internal") {
            return Ok(true);
        }
        // Agent-state knows a call before reporting does, but not one that the agent only listens to.
        let contact_id = text(&call, "contact_id");
        if let Some(slot) = upstreams.slots(agent_id).await?.iter().find(|it| it.contact_id == contact_id) {
            return Ok(scope.covers(&slot.company_id));
        }
        Ok(upstreams.contact_parties(&contact_id).await?.is_some_and(|it| scope.covers(&it.company_id)))
    }

    pub(super) fn filter(&self, message: &mut DynamicMessage, call_covered: bool) {
        let descriptor = message.descriptor();
        if let Self::Supervisor { scope, shared_staff_group, .. } = self {
            if *shared_staff_group {
                NEED_FIELDS.into_iter().for_each(|it| message.clear_field_by_name(it));
            }
            // A contact is shown whole or not at all, and so is the supervisor's own agent.
            if descriptor.name() == "ContactRecord" || scope.is_own_agent(&text(message, "agent_id")) {
                return;
            }
            if descriptor.name() == "AgentCall" && !call_covered {
                let hidden = descriptor.fields().filter(|it| !matches!(it.name(), "phase" | "since_ms"));
                hidden.for_each(|it| message.clear_field(&it));
            }
        }
        let (mut hidden, mut shortened) = (Vec::new(), false);
        for (field, value) in message.fields_mut() {
            match value {
                Value::String(id) if !self.shows_reference(field.name(), id) => hidden.push(field),
                Value::Message(inner) if self.owns(inner) => self.filter(inner, call_covered),
                Value::Message(_) => hidden.push(field),
                Value::List(list) => {
                    let count = list.len();
                    list.retain(|element| match element {
                        Value::Message(inner) => self.shows_row(inner),
                        Value::String(id) => self.shows_id(field.name(), id),
                        _ => true,
                    });
                    shortened |= list.len() < count;
                    for inner in list.iter_mut().filter_map(Value::as_message_mut) {
                        self.filter(inner, call_covered);
                    }
                }
                _ => {}
            }
        }
        hidden.iter().for_each(|it| message.clear_field(it));
        match (self, descriptor.name()) {
            (_, "AgentView") if shortened => show_as_busy(message),
            (Self::Supervisor { agent_id, .. }, "GetAgentDayResponse") if shortened => {
                recount_day(message, agent_id)
            }
            _ => {}
        }
    }

    fn covers(&self, kind: IdKind, id: &str) -> bool {
        match self {
            Self::Whole | Self::OwnWork => true,
            Self::Company(company_id) => kind != IdKind::Company || id == company_id,
            Self::Supervisor { scope, .. } => !kind.in_directory() || scope.covers(id),
        }
    }

    /// Whether the id in a field is covered; `None` when the field is empty.
    fn judge(&self, message: &DynamicMessage, field: &str, kind: IdKind) -> Option<bool> {
        let id = message.get_field_by_name(field)?;
        id.as_str().filter(|it| !it.is_empty()).map(|it| self.covers(kind, it))
    }

    fn shows_id(&self, field: &str, id: &str) -> bool {
        !IdKind::is_id_field(field) || IdKind::of(field).is_some_and(|kind| self.covers(kind, id))
    }

    /// A message that is shown keeps its agent, team and campaign, although they may have left the scope since.
    fn shows_reference(&self, field: &str, id: &str) -> bool {
        matches!(IdKind::of(field), Some(IdKind::Agent | IdKind::Team | IdKind::Campaign))
            || self.shows_id(field, id)
    }

    fn owns(&self, message: &DynamicMessage) -> bool {
        OWNERS.iter().find_map(|(field, kind)| self.judge(message, field, *kind)).unwrap_or(true)
    }

    fn shows_row(&self, row: &DynamicMessage) -> bool {
        let Self::Supervisor { scope, .. } = self else { return self.owns(row) };
        let judge = |field: &str, kind: IdKind| self.judge(row, field, kind);
        let shared_agent = || scope.shares(&text(row, "agent_id"));
        match row.descriptor().name() {
            // These sum up all of an agent's work, and cannot be cut down to the scope.
            "AudioQualityRow" | "Kpi" if shared_agent() => false,
            "Kpi" => {
                let statement = part(row, "statement");
                let work = statement.as_ref().and_then(|it| it.get_field_by_name("work"));
                let work = work.as_ref().and_then(|it| it.as_list()).unwrap_or_default();
                judge("agent_id", IdKind::Agent) == Some(true)
                    && work.iter().filter_map(Value::as_message).all(|it| self.owns(it))
            }
            // With the idle time, the rest of the wall clock would be the work for other companies.
            "TimesheetLine" if shared_agent() && text(row, "activity") == "idle" => false,
            // A skill sums up its queues, and may be named after them.
            "SkillCover" => {
                let queue_ids = row.get_field_by_name("queue_ids");
                let queue_ids = queue_ids.as_ref().and_then(|it| it.as_list()).unwrap_or_default();
                queue_ids.iter().filter_map(Value::as_str).all(|it| scope.covers(it))
            }
            "DisplayName" => {
                judge("company_id", IdKind::Company).unwrap_or_else(|| scope.covers(&text(row, "id")))
            }
            // A trunk carries the calls of all companies, and a row names its worst call.
            "AudioQualityRow" => {
                judge("agent_id", IdKind::Agent) == Some(true)
                    && judge("worst_company_id", IdKind::Company) != Some(false)
            }
            "ThreadHit" if row.has_field_by_name("contacts") => {
                let contacts = row.get_field_by_name("contacts");
                let contacts = contacts.as_ref().and_then(|it| it.as_list()).unwrap_or_default();
                contacts.iter().filter_map(Value::as_message).any(|it| self.shows_row(it))
            }
            "ContactRecord" | "HitContact" => {
                let agents = row.get_field_by_name("agent_segments").or(row.get_field_by_name("agent_ids"));
                let agents = agents.as_ref().and_then(|it| it.as_list()).unwrap_or_default();
                let agent_id = |it: &Value| match it {
                    Value::Message(segment) => text(segment, "agent_id"),
                    id => id.as_str().unwrap_or_default().to_owned(),
                };
                let agent_ids: Vec<String> = agents.iter().map(agent_id).collect();
                let contact = ContactParties {
                    company_id: &text(row, "company_id"),
                    agent_ids: &agent_ids,
                    connected_agent_ids: &[],
                    waiting: false,
                };
                scope.covers_contact(contact, ContactUse::Read)
            }
            _ => {
                self.owns(row)
                    && ["contact", "colleague"]
                        .iter()
                        .all(|it| part(row, it).is_none_or(|it| self.shows_row(&it)))
                    && judge("agent_id", IdKind::Agent) != Some(false)
                    && judge("skill_id", IdKind::Skill) != Some(false)
            }
        }
    }
}

/// The message in a field, if it is set.
fn part(message: &DynamicMessage, field: &str) -> Option<DynamicMessage> {
    message.has_field_by_name(field).then(|| message.get_field_by_name(field)?.as_message().cloned())?
}

/// Counts an agent's day again, as reporting does, from the contacts that are left.
fn recount_day(message: &mut DynamicMessage, agent_id: &str) {
    let day: GetAgentDayResponse = message.transcode_to().unwrap_or_default();
    let segments = day.contacts.iter().flat_map(|it| &it.agent_segments);
    let handled = segments.filter(|it| {
        it.agent_id == agent_id
            && it.ended_at_ms != 0
            && !matches!(it.role.as_str(), "consulted" | "conference")
    });
    let (handled_count, handling_ms) = handled
        .fold((0, 0), |(count, sum_ms), it| (count + 1, sum_ms + it.talk_ms + it.hold_ms + it.wrap_up_ms));
    message.set_field_by_name("handled_count", Value::U32(handled_count));
    message.set_field_by_name("handling_ms", Value::I64(handling_ms));
}

/// Of an agent's contacts outside the scope, whose slots are gone, only the fact remains that the agent is busy.
fn show_as_busy(message: &mut DynamicMessage) {
    let agent: AgentView = message.transcode_to().unwrap_or_default();
    if !agent.slots.iter().any(|it| it.contact_id == agent.contact_id) {
        message.clear_field_by_name("contact_id");
    }
    let slots_in = |activity: AgentActivity| agent.slots.iter().filter(move |it| it.activity() == activity);
    if agent.activity() == AgentActivity::OnHold && slots_in(AgentActivity::OnHold).next().is_none() {
        message.set_field_by_name("activity", Value::EnumNumber(AgentActivity::Talking.into()));
    }
    let ends_at_ms = slots_in(AgentActivity::WrapUp).map(|it| it.ends_at_ms).filter(|it| *it > 0).min();
    message.set_field_by_name("wrap_up_ends_at_ms", Value::I64(ends_at_ms.unwrap_or(0)));
}
