//! Session timers (RFC 4028): either side refreshes the session, and the other one ends it when no refresh has come.

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::fields::param;
use super::message::Message;

pub const EXTENSION: &str = "timer";

/// The shortest session interval that we accept (RFC 4028 §5).
pub const INTERVAL_S_MIN: i64 = 90;

/// The session interval that we ask for (RFC 4028 §4 recommends it).
pub const INTERVAL: Millis = Millis::from_secs(1_800);

/// When a session ends without a refresh.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionTimer {
    interval: Millis,
    /// Whether the other side refreshes the session.
    pub theirs: bool,
    /// Our next refresh, or the end of the wait for theirs.
    pub due_at: Timestamp,
}

impl SessionTimer {
    /// What a request of the other side asks for. `None` when it knows no session timers.
    pub fn requested(request: &Message, now: Timestamp) -> Option<Self> {
        let supported = ["supported", "require"]
            .iter()
            .any(|name| request.list(name).iter().any(|tag| tag.eq_ignore_ascii_case(EXTENSION)));
        let value = request.value("session-expires")?;
        let interval_s: i64 = value.split(';').next()?.trim().parse().ok()?;
        let theirs = param(value, "refresher").is_none_or(|side| !side.eq_ignore_ascii_case("uas"));
        let interval = Millis::from_secs(interval_s.max(INTERVAL_S_MIN));
        supported.then(|| Self { interval, theirs, due_at: now }.again(now))
    }

    /// Asks the other side for a session timer, which we refresh.
    pub fn request(request: Message, interval: Millis) -> Message {
        let expires = format!("{};refresher=uac", interval.0 / 1_000);
        request.with("Supported", EXTENSION).with("Session-Expires", expires)
    }

    /// Leaves the refreshes to the phone that is called, which cannot choose otherwise (RFC 4028 §9).
    pub fn leave_to_callee(invite: Message) -> Message {
        invite.with("Session-Expires", format!("{};refresher=uas", INTERVAL.0 / 1_000))
    }

    /// The interval for the next attempt, after the other side wanted a longer one (422).
    pub fn min_interval(refusal: &Message) -> Option<Millis> {
        refusal.value("min-se")?.split(';').next()?.trim().parse().ok().map(Millis::from_secs)
    }

    pub fn interval(self) -> Millis {
        self.interval
    }

    /// What the other side agreed to. `None` when it knows no session timers.
    pub fn agreed(answer: &Message, now: Timestamp) -> Option<Self> {
        let value = answer.value("session-expires")?;
        let interval_s: i64 = value.split(';').next()?.trim().parse().ok()?;
        let theirs = param(value, "refresher").is_some_and(|side| side.eq_ignore_ascii_case("uas"));
        let interval = Millis::from_secs(interval_s.max(INTERVAL_S_MIN));
        Some(Self { interval, theirs, due_at: now }.again(now))
    }

    /// The same after a refresh at `now`.
    pub fn again(self, now: Timestamp) -> Self {
        let interval = self.interval.0;
        // RFC 4028 §10: the refresher is early, the other side waits until shortly before the end.
        let after = if self.theirs { interval - (interval / 3).min(32_000) } else { interval / 2 };
        Self { due_at: now + Millis(after), ..self }
    }

    /// The same headers for the answer to the request that asked.
    pub fn confirm(self, answer: Message) -> Message {
        let refresher = if self.theirs { "uac" } else { "uas" };
        let expires = format!("{};refresher={refresher}", self.interval.0 / 1_000);
        let answer = answer.with("Session-Expires", expires);
        if self.theirs { answer.with("Require", "timer") } else { answer }
    }
}

#[cfg(test)]
mod tests {
    use super::super::message::Method;
    use super::*;

    fn invite(headers: &[(&str, &str)]) -> Message {
        headers
            .iter()
            .fold(Message::request(Method::Invite, "sip:x"), |it, (name, value)| it.with(name, *value))
    }

    #[test]
    fn the_side_that_the_caller_names_refreshes_the_session() {
        let now = Timestamp(0);
        let asked = |headers: &[(&str, &str)]| SessionTimer::requested(&invite(headers), now);
        let theirs =
            asked(&[("Supported", "100rel, timer"), ("Session-Expires", "1800;refresher=uac")]).unwrap();
        assert_eq!((theirs.theirs, theirs.due_at), (true, Timestamp(1_768_000)));
        let ours = asked(&[("Supported", "timer"), ("Session-Expires", "90;refresher=uas")]).unwrap();
        assert_eq!((ours.theirs, ours.due_at), (false, Timestamp(45_000)));
        let brief = asked(&[("Require", "timer"), ("Session-Expires", "10")]).unwrap();
        assert_eq!((brief.interval, brief.due_at), (Millis(90_000), Timestamp(60_000)));
        assert_eq!(asked(&[("Session-Expires", "90")]), None);
        assert_eq!(asked(&[("Supported", "timer")]), None);
        let answer = theirs.confirm(Message::response(&invite(&[]), 200, "t"));
        assert_eq!(answer.value("session-expires"), Some("1800;refresher=uac"));
        assert_eq!(answer.value("require"), Some("timer"));
    }
}
