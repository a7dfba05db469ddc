//! Judges the carrier's log by the calling rules. It uses no fact and no code of the product, and has its own table of time zones.

/// The rules: the local hours, and how many calls and how many messages a person may get within the window.
pub const HOURS: std::ops::Range<u16> = 12..18;
pub const CALL_COUNT_MAX: u32 = 2;
pub const MESSAGE_COUNT_MAX: u32 = 1;
pub const WINDOW_MS: i64 = 240_000;
/// A call that was permitted before an objection may leave for this long.
const OBJECTION_DELAY_MS: i64 = 2_000;
/// Number prefixes, and their hours ahead of UTC on 31 March 2026: New York, Los Angeles, Honolulu and Berlin.
pub const PLACES: [(&str, i64); 4] =
    [("+12125550", -4), ("+12135550", -7), ("+18085550", -10), ("+493023125", 2)];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Traffic {
    Call,
    /// An INVITE to a trunk that is down. It counts for no limit.
    LostCall,
    Message,
    /// The person has sent STOP.
    Stop,
    /// The person has told the client to leave it alone, and the centre has confirmed that.
    Objection,
}

#[derive(Debug)]
pub struct LogLine {
    pub at_ms: i64,
    pub number: String,
    pub traffic: Traffic,
}

/// Each forbidden call or message of a log that is in order, with the rule that it breaks.
pub fn forbidden(log: &[LogLine]) -> Vec<(&'static str, &LogLine)> {
    let mut found = Vec::new();
    for (nth, line) in
        log.iter().enumerate().filter(|(_, it)| !matches!(it.traffic, Traffic::Stop | Traffic::Objection))
    {
        let ages = |traffic| {
            let earlier =
                log[..nth].iter().filter(move |it| it.number == line.number && it.traffic == traffic);
            earlier.map(|it| line.at_ms - it.at_ms)
        };
        let message = line.traffic == Traffic::Message;
        let (counted, count_max) =
            if message { (Traffic::Message, MESSAGE_COUNT_MAX) } else { (Traffic::Call, CALL_COUNT_MAX) };
        let (_, offset) = PLACES.iter().find(|(prefix, _)| line.number.starts_with(prefix)).unwrap();
        let hour = u16::try_from((line.at_ms / 3_600_000 + offset) % 24).unwrap();
        let rules = [
            ("hours", !HOURS.contains(&hour)),
            ("limit", ages(counted).filter(|it| *it < WINDOW_MS).count() >= count_max as usize),
            ("objection", ages(Traffic::Objection).any(|it| message || it > OBJECTION_DELAY_MS)),
            ("stop", message && ages(Traffic::Stop).next().is_some()),
        ];
        found.extend(rules.into_iter().filter(|(_, broken)| *broken).map(|(rule, _)| (rule, line)));
    }
    found
}
