//! Seals the page tokens of a limited supervisor. A service pages before the gateway filters, so a token may name an agent,
//! queue or contact outside the supervisor's scope.

use prost_reflect::{DynamicMessage, Value};
use tonic::Status;
use trunkline_runtime::paging::malformed_token;
use trunkline_runtime_host::credentials::Credentials;

use crate::surface::Route;

const PREFIX: &str = "sealed-";
const PURPOSE: &str = "page tokens";

pub(crate) fn seal(keys: &Credentials, route: &Route, answer: &mut DynamicMessage) -> Result<(), Status> {
    // A search has a page for each kind of hit.
    for page in answer.fields_mut().filter_map(|(_, value)| value.as_message_mut()) {
        seal(keys, route, page)?;
    }
    let Some(token) = token(answer, "next_page_token") else { return Ok(()) };
    let key =
        keys.derived_keys(PURPOSE).next().ok_or_else(|| Status::unavailable("no session key is known"))?;
    *token = format!("{PREFIX}{}", hex::encode(key.seal(route.rpc.full_name(), token.as_bytes())));
    Ok(())
}

pub(crate) fn open(keys: &Credentials, route: &Route, request: &mut DynamicMessage) -> Result<(), Status> {
    let Some(token) = token(request, "page_token") else { return Ok(()) };
    let Some(sealed) = token.strip_prefix(PREFIX) else { return Ok(()) };
    let sealed = hex::decode(sealed).map_err(|_| malformed_token())?;
    let plain = keys.derived_keys(PURPOSE).find_map(|key| key.open(route.rpc.full_name(), &sealed));
    *token = plain.and_then(|it| String::from_utf8(it).ok()).ok_or_else(malformed_token)?;
    Ok(())
}

fn token<'a>(message: &'a mut DynamicMessage, field: &str) -> Option<&'a mut String> {
    if !message.has_field_by_name(field) {
        return None;
    }
    message.get_field_by_name_mut(field).and_then(Value::as_string_mut)
}
