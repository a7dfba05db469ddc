//! The exits of a queue, which lead away without an agent: the condition of each and its destination.

use std::fmt;

use crate::vocabulary::{CallbackTerms, FlowId, Key, Millis, PhoneNumber, QueueId, TrunkId, VoicemailTerms};

/// The maximum number of exits of a queue, not counting those of its steps.
pub const EXITS_MAX: usize = 20;

/// A rule that takes a contact out of a queue without an agent.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Exit {
    pub when: ExitCause,
    /// How long the trigger must hold before a contact leaves. With zero it leaves at once, and new contacts do not join.
    pub after_ms: Millis,
    pub to: Destination,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ExitCause {
    /// No agent serves the contact.
    Unserved(Unserved),
    Key(Key),
    QueueFull,
    WaitedTooLong,
}

/// How far a contact is from being served. Each variant implies the later ones: if no agent is qualified, no qualified agent is
/// signed in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Unserved {
    /// No agent in the directory has the required skills.
    NobodyCan,
    NobodySignedIn,
    /// No qualified agent is handling a contact or could be offered one: all are paused, or have no phone.
    NobodyReady,
}

/// Where a contact goes that leaves its queue without an agent.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Destination {
    /// Another queue; the waiting time carries over.
    Queue(QueueId),
    /// The start of another flow (hours, greeting, queue); the waiting time carries over.
    Flow(FlowId),
    Number(Box<OutsideNumber>),
    /// The caller hangs up, keeps its place and is called back when its turn has come.
    Callback(Box<CallbackTerms>),
    /// The caller leaves a message, and the contact ends.
    Voicemail(Box<VoicemailTerms>),
    /// The end, after a prompt when one is named.
    End {
        /// Its name in the prompt library; empty for none.
        prompt: String,
    },
}

/// An external number that is dialled for a contact, and where the contact goes if the call is not answered.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct OutsideNumber {
    pub number: PhoneNumber,
    /// Through which trunk; the operator's first when absent.
    pub trunk_id: Option<TrunkId>,
    pub ring_ms: Millis,
    pub otherwise: Destination,
}

impl Unserved {
    /// Every variant, most severe first.
    pub const ALL: [Unserved; 3] = [Self::NobodyCan, Self::NobodySignedIn, Self::NobodyReady];
}

impl ExitCause {
    /// Every cause but the keys, in declaration order.
    pub const ALL: [ExitCause; 5] = [
        Self::Unserved(Unserved::NobodyCan),
        Self::Unserved(Unserved::NobodySignedIn),
        Self::Unserved(Unserved::NobodyReady),
        Self::QueueFull,
        Self::WaitedTooLong,
    ];
}

/// The word used in documents.
impl fmt::Display for ExitCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unserved(Unserved::NobodyCan) => f.write_str("nobody_can"),
            Self::Unserved(Unserved::NobodySignedIn) => f.write_str("nobody_signed_in"),
            Self::Unserved(Unserved::NobodyReady) => f.write_str("nobody_ready"),
            Self::Key(key) => write!(f, "key {key}"),
            Self::QueueFull => f.write_str("queue_full"),
            Self::WaitedTooLong => f.write_str("waited_too_long"),
        }
    }
}

impl Destination {
    /// Hangs up without a prompt.
    pub const fn end() -> Self {
        Self::End { prompt: String::new() }
    }
}

impl fmt::Display for Destination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Queue(queue_id) => write!(f, "{queue_id}"),
            Self::Flow(flow_id) => write!(f, "{flow_id}"),
            Self::Number(it) => write!(f, "{}, otherwise to {}", it.number, it.otherwise),
            Self::Callback(_) => f.write_str("a callback"),
            Self::Voicemail(_) => f.write_str("voicemail"),
            Self::End { prompt } if prompt.is_empty() => f.write_str("the end"),
            Self::End { prompt } => write!(f, "the end after {prompt}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A plan takes the first cause that has held long enough; this order makes that the most specific one.
    #[test]
    fn what_is_missing_most_comes_first() {
        assert!(Unserved::ALL.is_sorted() && ExitCause::ALL.is_sorted());
    }

    #[test]
    fn a_destination_reads_as_part_of_a_sentence() {
        let told = |to: Destination| format!("goes to {to}");
        assert_eq!(told(Destination::Queue(QueueId::parse("que_rest").unwrap())), "goes to que_rest");
        assert_eq!(told(Destination::end()), "goes to the end");
        let number = OutsideNumber {
            number: PhoneNumber::parse("+49305550900").unwrap(),
            trunk_id: None,
            ring_ms: Millis::from_secs(20),
            otherwise: Destination::Queue(QueueId::parse("que_rest").unwrap()),
        };
        assert_eq!(told(Destination::Number(Box::new(number))), "goes to +…00, otherwise to que_rest");
        assert_eq!(told(Destination::End { prompt: "bye".to_owned() }), "goes to the end after bye");
    }
}
