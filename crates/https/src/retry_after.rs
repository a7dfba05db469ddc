//! The pause that a server asks for.

use std::time::Duration;

use http::header::{DATE, RETRY_AFTER};
use http::{HeaderMap, HeaderName};
use jiff::fmt::rfc2822::DateTimeParser;

const RETRY_AFTER_MAX: Duration = Duration::from_secs(3_600);

/// A response's `Retry-After`, up to an hour. It is seconds or a date (RFC 9110 §10.2.3), which is compared with the server's own clock.
pub fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let text = |name: HeaderName| headers.get(name)?.to_str().ok();
    let date = |name| DateTimeParser::new().parse_timestamp(text(name)?).ok().map(|it| it.as_second());
    let seconds: f64 =
        text(RETRY_AFTER)?.parse().ok().or_else(|| Some((date(RETRY_AFTER)? - date(DATE)?) as f64))?;
    Some(Duration::try_from_secs_f64(seconds).ok()?.min(RETRY_AFTER_MAX))
}
