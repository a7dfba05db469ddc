//! Finds the trunk of an incoming call, and reads the numbers in its URIs by that trunk's number plan.

use std::net::IpAddr;

use trunkline_directory_rules::Directory;
use trunkline_media_rules::number_plan;
use trunkline_model::facts::{NumberPlan, Trunk};
use trunkline_model::vocabulary::{PhoneNumber, Timestamp};

use crate::sip::fields::Uri;
use crate::sip::trunks::{Trunks, uri_at};

/// The trunk that calls come through from this address. The only trunk, when its address is a name: carriers send calls
/// from other addresses than they take them at.
pub(crate) fn trunk_at<'a>(
    directory: &'a Directory,
    known: &Trunks,
    source: IpAddr,
    at: Timestamp,
) -> Option<&'a Trunk> {
    let trunks = &directory.operator(at)?.trunks;
    let host = |trunk: &Trunk| Uri::parse(&uri_at("", &trunk.address)).map(|uri| uri.host);
    let there = trunks.iter().find(|it| host(it).is_some_and(|host| host.parse() == Ok(source)));
    let found = || trunks.iter().find(|it| Some(&it.trunk_id) == known.at(source));
    let named = |it: &&Trunk| host(it).is_some_and(|host| host.parse::<IpAddr>().is_err());
    there.or_else(found).or_else(|| trunks.first().filter(|_| trunks.len() == 1).filter(named))
}

/// The user part of a URI with all parameters, as a number plan reads it.
pub(crate) fn subscriber(uri: &str) -> Option<String> {
    Uri::parse(uri).map(|uri| format!("{};{}", uri.user, uri.params))
}

/// The number in a URI. `home` is a number of the country that the call came to, for trunks without a number plan.
pub(crate) fn of_uri(
    plan: Option<&NumberPlan>,
    uri: &str,
    home: Option<&PhoneNumber>,
) -> Option<PhoneNumber> {
    number_plan::parse(plan, &subscriber(uri)?, home)
}
