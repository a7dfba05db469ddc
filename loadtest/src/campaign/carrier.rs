//! Recounts a campaign from the logs of the sipp that plays its carrier.

use std::collections::BTreeMap;

use trunkline_rig::sipp::Message;

/// One call as the carrier saw it. Times are Unix times in ms.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CarrierCall {
    pub number: String,
    /// The first INVITE.
    pub invited_at: i64,
    /// The final response to it: the status and its time.
    pub response: Option<(u16, i64)>,
    /// The first BYE: whether the lead sent it, and its time.
    pub bye: Option<(bool, i64)>,
}

impl CarrierCall {
    pub fn answered_at(&self) -> Option<i64> {
        self.response.filter(|it| it.0 == 200).map(|it| it.1)
    }

    /// When the lead's phone was free again.
    pub fn ended_at(&self) -> Option<i64> {
        if self.answered_at().is_some() { self.bye.map(|it| it.1) } else { self.response.map(|it| it.1) }
    }

    /// The outcome as reports name it. Agents never hang up here, so a BYE of the node ends an abandoned call.
    pub fn outcome(&self) -> &'static str {
        match (self.response, self.bye) {
            (Some((200, _)), Some((true, _))) => "connected",
            (Some((200, _)), Some((false, _))) => "abandoned",
            (Some((486, _)), _) => "busy",
            (Some((487, _)), _) => "unanswered",
            _ => "unknown",
        }
    }
}

/// The calls of a timeline, in the order of their INVITEs. `messages` is sipp's log of whole messages.
pub fn calls(timeline: &[Message], messages: &str) -> Vec<CarrierCall> {
    let (mut calls, mut number) = (BTreeMap::<&str, CarrierCall>::new(), None);
    for line in messages.lines() {
        if let Some(uri) = line.strip_prefix("INVITE sip:") {
            number = uri.split('@').next();
        } else if let Some(call_id) = line.strip_prefix("Call-ID:")
            && let Some(number) = number.take()
        {
            calls
                .entry(call_id.trim())
                .or_insert_with(|| CarrierCall { number: number.to_owned(), ..CarrierCall::default() });
        }
    }
    for message in timeline {
        let (Some(call), at) = (calls.get_mut(message.call_id.as_str()), message.at_us / 1_000) else {
            continue;
        };
        match (message.method.as_str(), message.status) {
            ("INVITE", None) if call.invited_at == 0 => call.invited_at = at,
            ("INVITE", Some(status @ 200..)) => call.response = call.response.or(Some((status, at))),
            ("BYE", None) => call.bye = call.bye.or(Some((message.sent, at))),
            _ => {}
        }
    }
    let mut calls: Vec<_> = calls.into_values().collect();
    calls.sort_by_key(|it| it.invited_at);
    calls
}

/// The numbers that were called while an earlier call to them lasted.
pub fn called_twice_at_once(calls: &[CarrierCall]) -> Vec<&str> {
    let mut free_from = BTreeMap::new();
    let overlapping = calls.iter().filter(|call| {
        free_from
            .insert(call.number.as_str(), call.ended_at())
            .is_some_and(|free| free.is_none_or(|at| at > call.invited_at))
    });
    overlapping.map(|it| it.number.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_are_recounted_and_an_overlap_shows() {
        let message = |(at, sent, call_id, method, status): (i64, bool, &str, &str, Option<u16>)| Message {
            at_us: at * 1_000,
            sent,
            call_id: call_id.to_owned(),
            method: method.to_owned(),
            status,
        };
        let timeline = [
            (1, false, "a", "INVITE", None),
            (2, true, "a", "INVITE", Some(486)),
            (3, false, "b", "INVITE", None),
            (4, true, "b", "INVITE", Some(200)),
            (5, false, "c", "INVITE", None),
            (6, true, "c", "INVITE", Some(200)),
            (7, true, "b", "BYE", None),
            (8, false, "c", "BYE", None),
        ];
        let messages =
            ["a", "b", "c"].map(|it| format!("INVITE sip:+49@x SIP/2.0\nCall-ID: {it}\n")).concat();
        let calls = calls(&timeline.map(message), &messages);
        assert_eq!(
            calls.iter().map(CarrierCall::outcome).collect::<Vec<_>>(),
            ["busy", "connected", "abandoned"]
        );
        assert_eq!([&calls[..2], &calls].map(|it| called_twice_at_once(it).len()), [0, 1]);
    }
}
