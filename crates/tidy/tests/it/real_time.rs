//! Keeps elapsed time, short timeouts and today's date out of the tests of `./dev test`: a pause or the calendar could fail them.
//!
//! It reads lines, not programs. So it sees the usual spellings, and neither a timeout in a variable nor a difference of two clock readings.

use std::collections::BTreeMap;
use std::fs;

use crate::{code, named, none, root};

/// The uses that were there before this test. The list may only shrink.
const KNOWN: &str = include_str!("real_time.txt");

/// A timeout or lease below this is short, in ms. Virtual machines pause for some seconds.
const LONG_MS_MIN: u64 = 10_000;

const ELAPSED: &[&str] = &[".elapsed()", "performance.now()"];
/// A pause fails no line that only prints a time, demands a least one, or ends a test that hangs.
const ELAPSED_SAFELY: &[&str] = &["println!", ".elapsed() >= ", ".elapsed() < PATIENCE"];
const TODAY: &[&str] = &[
    "SystemTime::now()",
    "UNIX_EPOCH.elapsed()",
    "Timestamp::now()",
    "ZonedDateTime::now()",
    "Date.now()",
    "new Date()",
];
/// Functions whose first argument is a time limit.
const LIMITED_CALLS: &[&str] = &["timeout(", "timeout(Some(", "within("];
/// Settings of a real process, and options of Playwright.
const LIMIT_SETTINGS: &[&str] = &["ttl_ms", "timeout_ms", "timeout"];

#[test]
fn no_new_test_depends_on_real_time_or_the_date() {
    let extended = fs::read_to_string(root().join(".config/extended-tests")).unwrap();
    let extended: Vec<&str> = entries(&extended).collect();
    let mut found: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (path, text) in named(&["rs", "ts", "tsx"]) {
        if path != file!() {
            for (at, kind) in uses(&path, &text, &extended) {
                found.entry(format!("{path} {kind}")).or_default().push(at);
            }
        }
    }
    let mut findings = Vec::new();
    for entry in entries(KNOWN) {
        let (place, count) = entry.split(": ").next().unwrap().rsplit_once(' ').unwrap();
        let lines = found.remove(place).unwrap_or_default();
        match lines.len().cmp(&count.parse().unwrap()) {
            std::cmp::Ordering::Less => {
                findings.push(format!("{place}: lower its count in real_time.txt to {}", lines.len()));
            }
            std::cmp::Ordering::Equal => {}
            std::cmp::Ordering::Greater => drop(found.insert(place.to_owned(), lines)),
        }
    }
    findings.extend(found.iter().map(|(place, lines)| {
        format!(
            "{place}, in lines {lines:?}: wait for an event, set the clock, or move the test to --extended"
        )
    }));
    none(findings);
}

fn entries(list: &str) -> impl Iterator<Item = &str> {
    list.lines().filter(|it| !it.is_empty() && !it.starts_with('#'))
}

/// The line and kind of each use, in the code that `./dev test` runs as a test.
fn uses(path: &str, text: &str, extended: &[&str]) -> Vec<(usize, &'static str)> {
    let lines =
        if path.ends_with(".rs") { rust_lines(path, text, extended) } else { portal_lines(path, text) };
    // The rules have no clock: their settings are virtual time.
    let real_settings = path.contains("/tests/it/") || path.contains("/web/tests/");
    let kind = |line: &str| {
        let has = |spellings: &[&str]| spellings.iter().any(|it| line.contains(it));
        let calls = after(line, LIMITED_CALLS).filter_map(|argument| duration_ms(argument, text));
        let settings = after(line, LIMIT_SETTINGS).filter(|_| real_settings);
        let settings = settings.filter_map(|it| setting_ms(it.trim_start().strip_prefix([':', '='])?));
        if has(TODAY) {
            Some("date")
        } else if has(ELAPSED) && !has(ELAPSED_SAFELY) {
            Some("elapsed")
        } else {
            calls.chain(settings).any(|ms| ms < LONG_MS_MIN).then_some("timeout")
        }
    };
    lines.into_iter().filter_map(|(at, line)| Some((at, kind(line)?))).collect()
}

/// The test code of a Rust file, without the functions that are ignored or that `extended` selects.
fn rust_lines<'a>(path: &str, text: &'a str, extended: &[&str]) -> Vec<(usize, &'a str)> {
    let within_crate =
        ["/tests/it/", "/src/"].iter().find_map(|it| path.split_once(it)).map_or(path, |it| it.1);
    let module = within_crate.trim_end_matches(".rs").trim_end_matches("/mod").replace('/', "::");
    let mut is_test_code =
        path.contains("/tests/") || path.ends_with("tests.rs") || path.contains("/testing");
    let (mut previous, mut ignored, mut left_out, mut depth) = ("", false, false, usize::MAX);
    let mut lines = Vec::new();
    for (at, line) in code(text) {
        is_test_code |= previous == "#[cfg(test)]" && line.starts_with("mod ") && line.ends_with('{');
        ignored |= line.trim_start().starts_with(concat!("#[", "ignore"));
        let indent = line.len() - line.trim_start().len();
        if let Some((_, name)) = line.split_once("fn ").filter(|_| indent <= depth && line.contains('(')) {
            let test = format!("{module}::{name}");
            (left_out, depth) = (ignored || extended.iter().any(|it| test.contains(it)), indent);
            ignored = false;
        }
        if is_test_code && !left_out {
            lines.push((at, line));
        }
        if indent == depth && line.ends_with('}') {
            (left_out, depth) = (false, usize::MAX);
        }
        previous = line;
    }
    lines
}

/// The test code of a file of the portal, without the browser tests that lack the tag `@short`.
fn portal_lines<'a>(path: &str, text: &'a str) -> Vec<(usize, &'a str)> {
    let is_spec = path.ends_with(".spec.ts") && text.contains("@short");
    if !is_spec && !path.contains(".test.") && !path.contains("/web/tests/support/") {
        return Vec::new();
    }
    let mut left_out = false;
    let runs = |(_, line): &(usize, &str)| {
        if is_spec && line.trim_start().starts_with("test(") {
            left_out = !line.contains("@short");
        } else if line.starts_with(char::is_alphabetic) {
            left_out = false;
        }
        !left_out
    };
    code(text).filter(runs).collect()
}

/// What follows each of `words` in the line.
fn after<'a>(line: &'a str, words: &'a [&str]) -> impl Iterator<Item = &'a str> {
    words.iter().flat_map(move |word| line.split(word).skip(1))
}

/// The duration with which `expression` begins: a literal, or a constant of the same file.
fn duration_ms(expression: &str, text: &str) -> Option<u64> {
    let expression = expression.trim_start_matches("std::time::");
    if let Some(ms) = expression.strip_prefix("Duration::from_millis(") {
        return number(ms);
    }
    if let Some(seconds) = expression.strip_prefix("Duration::from_secs(") {
        return number(seconds).map(|it| it * 1_000);
    }
    let name = expression.split([',', ')']).next()?;
    duration_ms(text.split_once(&format!("const {name}: Duration = "))?.1, "")
}

/// A number of milliseconds, or a duration of the document such as `15s`.
fn setting_ms(value: &str) -> Option<u64> {
    let unit = value.trim_start().trim_start_matches(|it: char| it.is_ascii_digit() || it == '_');
    let factor = match unit.split(|it: char| !it.is_ascii_alphabetic()).next()? {
        "" | "ms" => 1,
        "s" => 1_000,
        _ => return None,
    };
    Some(number(value)? * factor)
}

fn number(text: &str) -> Option<u64> {
    let digits = text.trim_start().split(|it: char| !it.is_ascii_digit() && it != '_').next()?;
    digits.replace('_', "").parse().ok()
}

#[test]
fn each_kind_is_seen_in_rust_unless_its_test_is_extended() {
    let ignore = concat!("#[", "ignore = \"needs Kafka\"]");
    let text = format!(
        "const SOON: Duration = Duration::from_secs(2);
fn steady() {{
    assert!(began.elapsed() < LIMIT);
    timeout(SOON, answer);
    timeout(Duration::from_secs(60), answer);
    socket.set_read_timeout(Some(Duration::from_millis(9_999)));
    Config {{ lease_ttl_ms: 300, drain_ms: 0 }};
    let today = jiff::Timestamp::now();
    assert!(began.elapsed() >= LIMIT, 'offer_timeout: 15s');
    apply('offer_timeout: 3s');
}}
fn timed() {{
    began.elapsed();
}}
{ignore}
fn on_kafka() {{
    began.elapsed();
}}
fn last() {{ began.elapsed() }}"
    );
    assert_eq!(
        uses("a/tests/it/b/mod.rs", &text, &["b::timed"]),
        [
            (3, "elapsed"),
            (4, "timeout"),
            (6, "timeout"),
            (7, "timeout"),
            (8, "date"),
            (10, "timeout"),
            (19, "elapsed")
        ]
    );
    let source = "fn product() { a.elapsed() }\n#[cfg(test)]\nmod tests {\n    fn test() { b.elapsed() }\n}";
    assert_eq!(uses("a/src/b.rs", source, &[]), [(4, "elapsed")]);
}

#[test]
fn each_kind_is_seen_in_a_browser_test_that_is_short() {
    let text = "test('one @short', () => {
  expect(page).toBeVisible({ timeout: 2_000 });
  expect(page).toBeVisible({ timeout: 30_000 });
});
test('two', () => {
  new Date();
});
const began = performance.now();";
    assert_eq!(uses("a/web/tests/b.spec.ts", text, &[]), [(2, "timeout"), (8, "elapsed")]);
}
