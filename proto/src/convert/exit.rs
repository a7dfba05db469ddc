//! Converts the exits of queues and their destinations.

use trunkline_model::vocabulary::{
    CallbackTerms, CalledFirst, CallingHours, Destination, Exit, ExitCause, Key, OutsideNumber, QueuePlan,
    Unserved, VoicemailTerms,
};

use super::{DecodeError, Field};
use crate::common::v1 as wire;
use crate::common::v1::destination::Place;

/// Whether the plan has exits that a reader from before exits existed could not follow.
pub(super) fn leads_out(plan: &QueuePlan) -> bool {
    let elsewhere = |to: &Destination| !matches!(to, Destination::Queue(_));
    !plan.exits.is_empty() || plan.steps.iter().any(|step| step.to.as_ref().is_some_and(elsewhere))
}

/// Whether callers may leave a message.
pub(super) fn takes_messages(plan: &QueuePlan) -> bool {
    fn is_message(to: &Destination) -> bool {
        match to {
            Destination::Voicemail(_) => true,
            Destination::Number(it) => is_message(&it.otherwise),
            _ => false,
        }
    }
    let steps = plan.steps.iter().filter_map(|step| step.to.as_ref());
    steps.chain(plan.exits.iter().map(|exit| &exit.to)).any(is_message)
}

impl Field for Vec<Exit> {
    type Wire = Vec<wire::Exit>;

    fn to_wire(&self) -> Vec<wire::Exit> {
        let exit = |it: &Exit| {
            let (cause, key) = cause(it.when);
            wire::Exit { cause: cause as i32, after_ms: it.after_ms.0, to: it.to.to_wire(), key }
        };
        self.iter().map(exit).collect()
    }

    fn from_wire(wire: Vec<wire::Exit>, _: &'static str) -> Result<Self, DecodeError> {
        let exit = |it: wire::Exit| {
            Ok(Exit {
                when: read_cause(it.cause, it.key)?,
                after_ms: Field::from_wire(it.after_ms, "Exit.after_ms")?,
                to: Field::from_wire(it.to, "Exit.to")?,
            })
        };
        wire.into_iter().map(exit).collect()
    }
}

/// The wire form of a cause, and its DTMF key.
fn cause(cause: ExitCause) -> (wire::ExitCause, String) {
    match cause {
        ExitCause::Unserved(Unserved::NobodyCan) => (wire::ExitCause::NobodyCan, String::new()),
        ExitCause::Unserved(Unserved::NobodySignedIn) => (wire::ExitCause::NobodySignedIn, String::new()),
        ExitCause::Unserved(Unserved::NobodyReady) => (wire::ExitCause::NobodyReady, String::new()),
        ExitCause::Key(key) => (wire::ExitCause::Key, key.to_wire()),
        ExitCause::QueueFull => (wire::ExitCause::QueueFull, String::new()),
        ExitCause::WaitedTooLong => (wire::ExitCause::WaitedTooLong, String::new()),
    }
}

fn read_cause(number: i32, key: String) -> Result<ExitCause, DecodeError> {
    match wire::ExitCause::try_from(number) {
        Ok(wire::ExitCause::Unspecified) => Err(DecodeError::Missing { field: "Exit.cause" }),
        Ok(wire::ExitCause::NobodyCan) => Ok(ExitCause::Unserved(Unserved::NobodyCan)),
        Ok(wire::ExitCause::NobodySignedIn) => Ok(ExitCause::Unserved(Unserved::NobodySignedIn)),
        Ok(wire::ExitCause::NobodyReady) => Ok(ExitCause::Unserved(Unserved::NobodyReady)),
        Ok(wire::ExitCause::Key) => Field::from_wire(key, "Exit.key").map(ExitCause::Key),
        Ok(wire::ExitCause::QueueFull) => Ok(ExitCause::QueueFull),
        Ok(wire::ExitCause::WaitedTooLong) => Ok(ExitCause::WaitedTooLong),
        Err(_) => Err(DecodeError::UnknownValue { field: "Exit.cause", value: number }),
    }
}

impl Field for Key {
    type Wire = String;

    fn to_wire(&self) -> String {
        self.to_string()
    }

    fn from_wire(wire: String, field: &'static str) -> Result<Self, DecodeError> {
        match wire.as_str() {
            "" => Err(DecodeError::Missing { field }),
            text => text.parse().map_err(|_| DecodeError::BadKey { field }),
        }
    }
}

message!(CallbackTerms {
    prompt, first, retry_ms, ring_ms, within_ms, hours, trunk_id | attempts_max as attempt_count_max
});
message!(CallingHours { from_minute, until_minute });
message!(VoicemailTerms { prompt, length_ms_max });
values!(CalledFirst as wire::CalledFirst [Agent, Caller]);

impl Field for Destination {
    type Wire = Option<wire::Destination>;

    fn to_wire(&self) -> Self::Wire {
        let place = match self {
            Self::Queue(queue_id) => Some(Place::QueueId(queue_id.to_wire())),
            Self::Flow(flow_id) => Some(Place::FlowId(flow_id.to_wire())),
            Self::Number(it) => Some(Place::Number(Box::new(wire::OutsideNumber {
                number: it.number.to_wire(),
                trunk_id: it.trunk_id.to_wire(),
                ring_ms: it.ring_ms.0,
                otherwise: it.otherwise.to_wire().map(Box::new),
            }))),
            Self::Callback(terms) => terms.to_wire().map(Place::Callback),
            Self::Voicemail(terms) => terms.to_wire().map(Place::Voicemail),
            Self::End { prompt } => Some(Place::EndPrompt(prompt.clone())),
        };
        Some(wire::Destination { place })
    }

    fn from_wire(wire: Self::Wire, field: &'static str) -> Result<Self, DecodeError> {
        let place = wire.ok_or(DecodeError::Missing { field })?.place;
        match place.ok_or(DecodeError::UnknownArm { field: "Destination.place" })? {
            Place::QueueId(queue_id) => Field::from_wire(queue_id, "Destination.queue_id").map(Self::Queue),
            Place::FlowId(flow_id) => Field::from_wire(flow_id, "Destination.flow_id").map(Self::Flow),
            Place::Number(it) => {
                let wire::OutsideNumber { number, trunk_id, ring_ms, otherwise } = *it;
                Ok(Self::Number(Box::new(OutsideNumber {
                    number: Field::from_wire(number, "OutsideNumber.number")?,
                    trunk_id: Field::from_wire(trunk_id, "OutsideNumber.trunk_id")?,
                    ring_ms: Field::from_wire(ring_ms, "OutsideNumber.ring_ms")?,
                    otherwise: Field::from_wire(otherwise.map(|it| *it), "OutsideNumber.otherwise")?,
                })))
            }
            Place::Callback(terms) => Field::from_wire(Some(terms), "Destination.callback")
                .map(|terms| Self::Callback(Box::new(terms))),
            Place::Voicemail(terms) => Field::from_wire(Some(terms), "Destination.voicemail")
                .map(|terms| Self::Voicemail(Box::new(terms))),
            Place::EndPrompt(prompt) => Ok(Self::End { prompt }),
        }
    }
}

optional!(Destination);

pub fn destination(to: &Destination) -> Option<wire::Destination> {
    to.to_wire()
}

/// Decodes a destination, without checking that it exists.
///
/// # Errors
/// When the destination is missing, malformed or unknown.
pub fn read_destination(wire: wire::Destination) -> Result<Destination, DecodeError> {
    Field::from_wire(Some(wire), "to")
}
