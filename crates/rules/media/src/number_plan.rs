//! Number plans: telephone numbers as trunks and phones write them.
//!
//! A number that cannot be read is kept as it came. It never becomes another country's: `84951234567` is a number in
//! Moscow or one in Vietnam, and only the trunk's number plan can tell.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{NumberPlan, Rewrite, Trunk};
use trunkline_model::vocabulary::{DialPlan, PhoneNumber, Timestamp};

/// The number in the user part of a URI, with its parameters. `home` is a number of the country that the call came to, for trunks
/// without a number plan.
pub fn parse(plan: Option<&NumberPlan>, user: &str, home: Option<&PhoneNumber>) -> Option<PhoneNumber> {
    let context = user.split(';').find_map(|part| {
        let (name, context) = part.split_once('=')?;
        (name.eq_ignore_ascii_case("phone-context") && context.starts_with('+')).then_some(context)
    });
    let digits = digits(user)?;
    if let Some(context) = context.filter(|_| !digits.starts_with('+')) {
        // RFC 3966 §5.1.5: a local number is complete with its context. Some carriers leave the 0 of the area code in.
        let local = digits.strip_prefix('0').map_or(digits.clone(), |rest| format!("(0){rest}"));
        return PhoneNumber::parse(&format!("{context}{local}")).ok();
    }
    read(plan, &digits, home)
}

/// The directory's number that a user part refers to. One without a country code matches if exactly one defined number has these
/// digits after its code.
pub fn defined(
    directory: &Directory,
    plan: Option<&NumberPlan>,
    user: &str,
    at: Timestamp,
) -> Option<PhoneNumber> {
    let is_defined = |number: &PhoneNumber| directory.number(number, at).is_some();
    let as_defined = |number: PhoneNumber| {
        if is_defined(&number) { Some(number) } else { number.legacy_forms().into_iter().find(is_defined) }
    };
    if let Some(number) = parse(plan, user, None).and_then(as_defined) {
        return Some(number);
    }
    let digits = digits(user)?;
    if let Some(number) = PhoneNumber::parse(&format!("+{digits}")).ok().and_then(as_defined) {
        return Some(number);
    }
    let national = digits.strip_prefix('0').unwrap_or(&digits);
    if national.starts_with(['0', '+']) {
        return None;
    }
    let fits = |number: &PhoneNumber| {
        // A country code has one to three digits (ITU-T E.164 §6.2.1), after the `+`.
        number.reveal().strip_suffix(national).is_some_and(|code| (2..=4).contains(&code.len()))
    };
    let mut found = directory.numbers(at).map(|it| &it.number).filter(|number| fits(number));
    found.next().filter(|_| found.next().is_none()).cloned()
}

/// The number that an inbound call is for. `users` are the user parts of the URIs that may name it, the request's own first.
/// `trunk` is the one at the call's source.
///
/// A company's number counts wherever it stands. A call to another whole number reaches no company, although its trunk has a `number`:
/// on a shared trunk it may be meant for another company.
pub fn dialled(
    directory: &Directory,
    trunk: Option<&Trunk>,
    users: &[String],
    at: Timestamp,
) -> Option<PhoneNumber> {
    let plan = trunk.and_then(|it| it.number_plan.as_ref());
    let named = |user: &String| parse(plan, user, None).filter(PhoneNumber::is_e164);
    let is_account = |it: &Trunk, user: &str| {
        let name = user.split(';').next().unwrap_or_default();
        !it.user.is_empty() && name.trim_start_matches('+') == it.user.trim_start_matches('+')
    };
    // Several accounts may be at one carrier's address.
    let all = directory.operator(at).map_or(&[][..], |it| &it.trunks);
    let account = users.iter().find_map(|user| trunk.into_iter().chain(all).find(|it| is_account(it, user)));
    // The source address does not tell accounts apart: two host names may be one carrier's.
    let is_alike = |one: &Trunk, other: &Trunk| {
        host(one) == host(other) || !(one.user.is_empty() || other.user.is_empty())
    };
    let only =
        trunk.filter(|trunk| all.iter().filter(|it| is_alike(it, trunk)).all(|it| it.number == trunk.number));
    let foreign = |user: &&String| account.is_none_or(|it| it.number.is_none() || !is_account(it, user));
    if let Some(number) = users.iter().find_map(|user| defined(directory, plan, user, at)) {
        return Some(number);
    }
    match users
        .iter()
        .enumerate()
        .filter(|(_, user)| foreign(user))
        .find_map(|(nth, user)| Some((nth, named(user)?)))
    {
        // To may have the private number that forwarded the call, and the dialled number is stored in the clear.
        Some((nth, number)) => (nth == 0).then_some(number),
        None => account.or(only)?.number.clone(),
    }
}

/// The host of a trunk's address. Calls come from any of its ports.
fn host(trunk: &Trunk) -> &str {
    let address = trunk.address.trim_start_matches("sips:").trim_start_matches("sip:");
    address
        .split(if address.starts_with('[') { &[']'][..] } else { &[':', ';'][..] })
        .next()
        .unwrap_or_default()
}

/// The number that the digits mean, or the digits themselves.
fn read(plan: Option<&NumberPlan>, digits: &str, home: Option<&PhoneNumber>) -> Option<PhoneNumber> {
    let rewritten = plan.and_then(|it| rewrite(&it.incoming, digits));
    let digits = rewritten.as_deref().unwrap_or(digits);
    let plan = plan.map(NumberPlan::dial_plan).or_else(|| home.map(DialPlan::around)).unwrap_or_default();
    plan.read(digits).ok().map(|it| it.number).or_else(|| PhoneNumber::as_sent(digits))
}

pub fn for_trunk(plan: Option<&NumberPlan>, number: &PhoneNumber) -> String {
    let number = number.reveal();
    let Some(plan) = plan else { return number.to_owned() };
    if let Some(rewritten) = rewrite(&plan.outgoing, number) {
        return rewritten;
    }
    match number.strip_prefix('+') {
        Some(digits) if plan.national => match digits.strip_prefix(plan.country.as_str()) {
            Some(rest) => format!("{}{rest}", plan.national_prefix),
            None => format!("{}{digits}", plan.international_prefix),
        },
        _ => number.to_owned(),
    }
}

/// A number that an agent dials on its phone, as people dial on the operator's first trunk.
pub(crate) fn typed(directory: &Directory, user: &str, at: Timestamp) -> Option<PhoneNumber> {
    let digits = digits(user)?;
    let plan = directory.trunk(None, at).and_then(|trunk| trunk.number_plan.as_ref());
    let home = directory.numbers(at).next().map(|it| &it.number);
    read(plan, &digits, home).filter(PhoneNumber::is_e164)
}

/// The digits of a user part, with a leading `+` if there is one. `None` for a name.
fn digits(user: &str) -> Option<String> {
    let user = user.split(';').next()?;
    let digits: String = user.chars().filter(|it| !matches!(it, '-' | '.' | ' ' | '(' | ')')).collect();
    let plain = digits.strip_prefix('+').unwrap_or(&digits);
    (!plain.is_empty() && plain.bytes().all(|it| it.is_ascii_digit())).then_some(digits)
}

fn rewrite(rules: &[Rewrite], digits: &str) -> Option<String> {
    rules.iter().find_map(|rule| Some(format!("{}{}", rule.to, digits.strip_prefix(rule.from.as_str())?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(country: &str, national: &str, international: &str) -> NumberPlan {
        NumberPlan {
            country: country.to_owned(),
            national_prefix: national.to_owned(),
            international_prefix: international.to_owned(),
            national: false,
            incoming: Vec::new(),
            outgoing: Vec::new(),
        }
    }

    fn user(uri: &str) -> &str {
        uri[4..].split('@').next().unwrap()
    }

    fn rule(from: &str, to: &str) -> Vec<Rewrite> {
        vec![Rewrite { from: from.to_owned(), to: to.to_owned() }]
    }

    #[test]
    fn a_number_is_read_as_its_trunk_writes_it_and_never_becomes_another_country_s() {
        let (russia, germany) = (plan("7", "8", "810"), plan("49", "0", "00"));
        let (italy, america) = (plan("39", "", "00"), plan("1", "1", "011"));
        let short = NumberPlan { incoming: rule("9", "+79"), ..russia.clone() };
        for (plan, uri, number) in [
            (Some(&russia), "sip:84951234567@x", "+74951234567"),
            (Some(&russia), "sip:74951234567@x", "+74951234567"),
            (Some(&russia), "sip:4951234567@x", "+74951234567"),
            (Some(&russia), "sip:+84901234567@x", "+84901234567"),
            (Some(&russia), "sip:810493023125100@x", "+493023125100"),
            (Some(&short), "sip:9161234567@x", "+79161234567"),
            (Some(&germany), "sip:03023125100@x", "+493023125100"),
            (Some(&germany), "sip:0074951234567@x", "+74951234567"),
            (Some(&germany), "sip:493023125100@x", "+493023125100"),
            (Some(&italy), "sip:0698765432@x", "+390698765432"),
            (Some(&america), "sip:12125550100@x", "+12125550100"),
            (Some(&america), "sip:2125550100@x", "+12125550100"),
            (None, "sip:+4930123456@x", "+4930123456"),
            (None, "sip:4930123456@x:5060", "+4930123456"),
            (None, "sip:004930123456@x", "+4930123456"),
            (None, "tel:+49-30-123456", "+4930123456"),
            (None, "sip:+4930123456;npdi@x", "+4930123456"),
            (None, "sip:3023125100;phone-context=+49@x;user=phone", "+493023125100"),
            (None, "sip:03023125100;phone-context=+49@x;user=phone", "+493023125100"),
            (None, "sip:0698765432;phone-context=+39@x;user=phone", "+390698765432"),
            (None, "sip:+4903023125100@x", "+493023125100"),
            (Some(&italy), "sip:3931234567@x", "+393931234567"),
            // Kept as they came.
            (None, "sip:84951234567@x", "84951234567"),
            (None, "sip:0301234567@x", "0301234567"),
            (Some(&germany), "sip:1001@x", "1001"),
        ] {
            let home = PhoneNumber::parse("+493023125100").unwrap();
            let read = parse(plan, user(uri), Some(&home)).map(|number| number.reveal().to_owned());
            assert_eq!(read.as_deref(), Some(number), "{uri}");
        }
        for uri in ["sip:anna@x", "sip:@x"] {
            assert_eq!(parse(None, user(uri), None), None, "{uri}");
        }
    }

    #[test]
    fn a_number_is_sent_as_its_trunk_wants_it() {
        let russia = NumberPlan { national: true, ..plan("7", "8", "810") };
        let own = NumberPlan { outgoing: rule("+7800", "*800"), ..plan("7", "8", "810") };
        for (plan, number, sent) in [
            (None, "+74951234567", "+74951234567"),
            (Some(&russia), "+74951234567", "84951234567"),
            (Some(&russia), "+493023125100", "810493023125100"),
            (Some(&own), "+78001234567", "*8001234567"),
            (Some(&own), "+74951234567", "+74951234567"),
        ] {
            assert_eq!(for_trunk(plan, &PhoneNumber::parse(number).unwrap()), sent, "{number}");
        }
        let kept = PhoneNumber::as_sent("84951234567").unwrap();
        assert_eq!(for_trunk(Some(&russia), &kept), "84951234567", "it is called back as it came");
    }
}
