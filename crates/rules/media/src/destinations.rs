//! Resolves a contact's queue, flow and next destinations from the directory.

use crate::input::{ExternalNumber, NextDestination, QueueTerms, Service};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Company, Flow, Queue};
use trunkline_model::vocabulary::{
    CompanyId, Destination, ExitCause, FlowId, LegId, PhoneNumber, Promise, Timestamp,
};

/// How many closed flows may be chained. The directory refuses cycles of flows; this bound holds regardless.
const CLOSED_COUNT_MAX: u32 = 20;

#[derive(Clone, Copy)]
pub struct DestinationResolver<'a> {
    directory: &'a Directory,
    at: Timestamp,
    /// Gives the ids of legs to external numbers.
    leg: &'a dyn Fn() -> LegId,
    /// How many closed flows led here.
    closed_count: u32,
}

impl<'a> DestinationResolver<'a> {
    /// The directory at `at`. `leg` gives a new id for each leg to an external number.
    pub fn new(directory: &'a Directory, at: Timestamp, leg: &'a dyn Fn() -> LegId) -> Self {
        Self { directory, at, leg, closed_count: 0 }
    }

    /// Resolves a destination. `caller` is the number to call back, with the company that it has called.
    ///
    /// # Errors
    /// The definition that the directory lacks, or why the caller cannot be called back.
    pub fn resolve_destination(
        &self,
        to: &Destination,
        caller: Option<(&CompanyId, &PhoneNumber)>,
    ) -> Result<NextDestination, String> {
        let (directory, at) = (self.directory, self.at);
        match to {
            Destination::Flow(flow_id) => {
                let (company, flow, queue) = self.flow(flow_id)?;
                Ok(NextDestination::Flow(Box::new(self.service(company, flow, queue))))
            }
            Destination::Number(it) => Ok(NextDestination::External(Box::new(ExternalNumber {
                leg_id: (self.leg)(),
                number: it.number.clone(),
                trunk_id: it.trunk_id.clone(),
                ring_ms: it.ring_ms,
                agent_id: None,
                otherwise: self.resolve_destination(&it.otherwise, caller)?,
            }))),
            Destination::Queue(queue_id) => match directory.queue(queue_id, at) {
                Some(queue) => Ok(NextDestination::Queue(Box::new(QueueTerms::of(queue)))),
                None => Err(missing(&format_args!("queue {queue_id}"))),
            },
            Destination::Callback(terms) => {
                let (company_id, number) = caller.ok_or("the caller's number is not known")?;
                let number =
                    directory.callback_number(number, company_id, at).map_err(|it| it.to_string())?;
                directory.trunk(None, at).ok_or("no trunk is defined to call back through")?;
                let time_zone = directory.zone_of(&number, at).ok_or("no operator is defined")?.to_owned();
                if !terms.can_be_kept(at, &time_zone) {
                    return Err("no calling hours begin before the promise of a callback ends".to_owned());
                }
                let (terms, due_at, owner) = ((**terms).clone(), None, None);
                Ok(NextDestination::Callback(Box::new(Promise { number, time_zone, terms, due_at, owner })))
            }
            Destination::Voicemail(terms) => Ok(NextDestination::Voicemail(terms.clone())),
            Destination::End { prompt } => Ok(NextDestination::End { prompt: prompt.clone() }),
        }
    }

    fn flow(&self, flow_id: &FlowId) -> Result<(&'a Company, &'a Flow, &'a Queue), String> {
        let (directory, at) = (self.directory, self.at);
        let flow = directory.flow(flow_id, at).ok_or_else(|| missing(&format_args!("flow {flow_id}")))?;
        let company = directory.company(&flow.company_id, at).ok_or_else(|| missing(&flow.company_id))?;
        let queue = directory.queue(&flow.queue_id, at).ok_or_else(|| missing(&flow.queue_id))?;
        Ok((company, flow, queue))
    }

    pub fn service(&self, company: &Company, flow: &Flow, queue: &Queue) -> Service {
        let survey = flow.survey_flow_id.as_ref().and_then(|flow_id| self.flow(flow_id).ok());
        let survey = survey.map(|(company, flow, queue)| Box::new(self.without_survey(company, flow, queue)));
        Service { survey, ..self.without_survey(company, flow, queue) }
    }

    /// The same without a survey. A survey's own survey would recurse for ever.
    fn without_survey(&self, company: &Company, flow: &Flow, queue: &Queue) -> Service {
        let hours = flow.calendar_id.clone().map(|calendar_id| {
            let open = self.directory.open_for(&company.company_id, &calendar_id, self.at);
            (calendar_id, open)
        });
        let closed = hours.as_ref().is_some_and(|(_, open)| !open);
        Service {
            flow_id: Some(flow.flow_id.clone()),
            hours,
            greeting_prompt: flow.greeting_prompt.clone(),
            closed_prompt: flow.closed_prompt.clone(),
            closed_to: if closed { self.closed_to(flow) } else { None },
            music: flow.music.clone(),
            steps: flow.steps.clone(),
            ..Service::straight(company.company_id.clone(), QueueTerms::of(queue))
        }
    }

    /// Where a closed flow leads. `None` ends the contact, also when the directory no longer has the destination.
    fn closed_to(&self, flow: &Flow) -> Option<Box<NextDestination>> {
        let to = flow.closed_to.as_ref()?;
        let next = Self { closed_count: self.closed_count + 1, ..*self };
        (next.closed_count <= CLOSED_COUNT_MAX)
            .then(|| next.resolve_destination(to, None).ok())?
            .map(Box::new)
    }
}

fn missing(what: &dyn std::fmt::Display) -> String {
    format!("{what} is not defined")
}

impl QueueTerms {
    /// What one contact needs of a queue. Media itself acts on the exits by key and by waiting time; routing on the
    /// others.
    pub fn of(queue: &Queue) -> Self {
        let opens = |when| matches!(when, ExitCause::Key(_) | ExitCause::WaitedTooLong);
        Self {
            queue_id: queue.queue_id.clone(),
            priority: queue.priority,
            required_skills: queue.required_skills.clone(),
            wait_ms_max: queue.wait_ms_max,
            exits: queue.plan.exits.iter().filter(|exit| opens(exit.when)).cloned().collect(),
            announcements: queue.announcements.clone(),
            recording: queue.recording,
        }
    }
}

/// `Company: Queue`, for the agent's phone.
pub fn shown_as(company: &Company, queue: &Queue) -> String {
    shown(&format!("{}: {}", company.name, queue.name))
}

/// A display name that cannot break out of its quotes, of at most 80 characters.
pub fn shown(name: &str) -> String {
    name.chars().filter(|c| !c.is_control() && !matches!(c, '"' | '\\')).take(80).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shown_name_stays_inside_its_quotes() {
        assert_eq!(shown("A\"CME\\\r\n: Sales"), "ACME: Sales");
    }
}
