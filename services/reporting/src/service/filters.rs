//! Reads the filters of a list of contacts.

use std::cell::RefCell;

use tonic::Status;
use trunkline_model::contact::Origin;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{Channel, CompanyId, ContactEndCause, Millis, Timestamp};
use trunkline_reporting_api::v1::ListContactsRequest;
use trunkline_reporting_rules::{Definitions, DrillDown, DrillTarget, FIGURE_COUNTS, TermMeter, TermPart};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::ReportingApi;
use super::report::{EVER, bad_period, optional};
use crate::store::ContactFilter;

impl ReportingApi {
    pub(crate) fn wanted(&self, request: &ListContactsRequest) -> Result<ContactFilter, Status> {
        let mut wanted = plain_filters(request)?;
        let company_id = self.known_company(&request.company_id)?;
        let definitions: &Definitions = &self.configuration()?.definitions;
        let bound = |at: Option<Timestamp>, ever| Timestamp(at.map_or(ever, |at| at.0.clamp(-EVER, EVER)));
        let period = bound(wanted.from, -EVER)..bound(wanted.to, EVER);
        let at = self.clock.now().min(period.end - Millis(1));
        if let Some(target) = drill_target(request, definitions, &company_id, at)? {
            // These filters now select the figure, and no longer the contact's arrival and total wait.
            (wanted.from, wanted.to) = (None, None);
            let waited_max = wanted.waited_max.take().unwrap_or(Millis(i64::MAX));
            wanted.drill_down = Some(RefCell::new(DrillDown {
                target,
                definitions: definitions.clone(),
                period,
                queue_id: wanted.queue_id.take(),
                agent_id: wanted.agent_id.take(),
                waited: std::mem::take(&mut wanted.waited_min)..=waited_max,
            }));
        }
        Ok(wanted)
    }
}

fn refuse(message: &str) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_FILTER", message.to_owned())
}

/// The choice that a field names; `None` when the field is empty.
pub(super) fn choice<T: Copy>(field: &str, text: &str, choices: &[(&str, T)]) -> Result<Option<T>, Status> {
    match choices.iter().find(|(name, _)| *name == text) {
        None if !text.is_empty() => {
            let names: Vec<&str> = choices.iter().map(|(name, _)| *name).collect();
            Err(refuse(&format!("{field} is none of {}", names.join(", "))))
        }
        found => Ok(found.map(|(_, it)| *it)),
    }
}

fn drill_target(
    request: &ListContactsRequest,
    definitions: &Definitions,
    company_id: &CompanyId,
    at: Timestamp,
) -> Result<Option<DrillTarget>, Status> {
    let reasons = FlowOutReason::ALL.map(|it| (it.as_str(), it));
    let reason = choice("flow_out_reason", &request.flow_out_reason, &reasons)?;
    if reason.is_some() && request.figure != "flowed_out" {
        return Err(refuse("flow_out_reason needs the figure flowed_out"));
    }
    if request.term.is_empty() {
        let count = choice("figure", &request.figure, &FIGURE_COUNTS)?;
        return Ok(count.map(|count| DrillTarget::Report(count, reason)));
    }
    let part = choice("the figure of a term", &request.figure, &TermPart::NAMES)?;
    let meters = TermMeter::all(definitions, company_id, at).map_err(|error| bad_period(&error))?;
    let meter = meters.into_iter().find(|it| it.version().term.name == request.term).ok_or_else(|| {
        let message = format!("{company_id} had no term of this name at the end of the period");
        status_of(RejectionKind::NotFound, "UNKNOWN_TERM", message)
    })?;
    Ok(Some(DrillTarget::Term(Box::new(meter), part.unwrap_or(TermPart::Numerator))))
}

fn plain_filters(request: &ListContactsRequest) -> Result<ContactFilter, Status> {
    let ListContactsRequest { from_ms, to_ms, waited_ms_min, waited_ms_max, .. } = *request;
    if to_ms != 0 && to_ms <= from_ms {
        return Err(refuse("to_ms is not behind from_ms"));
    }
    if waited_ms_min < 0 || waited_ms_max < 0 {
        return Err(refuse("waited_ms_min and waited_ms_max are not less than zero"));
    }
    if waited_ms_max != 0 && waited_ms_max < waited_ms_min {
        return Err(refuse("waited_ms_max is less than waited_ms_min"));
    }
    let caller: String = request.caller.chars().filter(char::is_ascii_digit).collect();
    if !request.caller.is_empty() && !(1..=15).contains(&caller.len()) {
        return Err(refuse("caller has no digits, or more than a telephone number has"));
    }
    let causes = ContactEndCause::ALL.into_iter().map(ContactEndCause::as_str);
    let outcomes = ["answered", "abandoned", "left", "live"].into_iter().chain(causes);
    choice("outcome", &request.outcome, &outcomes.map(|it| (it, ())).collect::<Vec<_>>())?;
    Ok(ContactFilter {
        from: (from_ms != 0).then_some(Timestamp(from_ms)),
        to: (to_ms != 0).then_some(Timestamp(to_ms)),
        queue_id: optional(&request.queue_id)?,
        agent_id: optional(&request.agent_id)?,
        outcome: request.outcome.clone(),
        caller,
        whole_caller: false,
        or_callback_number: false,
        keys: Default::default(),
        waited_min: Millis(waited_ms_min),
        waited_max: (waited_ms_max != 0).then_some(Millis(waited_ms_max)),
        channel: choice("channel", &request.channel, &Channel::ALL.map(|it| (it.as_str(), it)))?,
        origin: choice("origin", &request.origin, &Origin::ALL.map(|it| (it.as_str(), it)))?,
        result: match request.wrap_up_code.as_str() {
            _ if request.without_result => Some(String::new()),
            "" => None,
            code => Some(code.to_owned()),
        },
        drill_down: None,
    })
}
