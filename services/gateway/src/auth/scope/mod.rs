//! The one check of scope: holds each request of a limited principal to its companies, teams or agent, and filters the answer.
//!
//! Requests and answers are read by the names of their fields, so a new RPC is covered without a line here. An id field without
//! a resolver is refused in a request and emptied in an answer (docs/adr/0066-one-check-of-scope.md).

mod answer;
mod request;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use prost_reflect::DynamicMessage;
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_gateway_rules::SupervisorScope;
use trunkline_model::facts::Person;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::grpc::{RejectionKind, status_of};

pub(crate) use self::request::admit;
use crate::directory_copy::Derived;
use crate::problem::Problem;

/// The scopes of the limited supervisors, by login.
#[derive(Default)]
pub(crate) struct SupervisorScopes(Mutex<BTreeMap<String, (Person, Derived<SupervisorScope>)>>);

impl SupervisorScopes {
    /// The scope of a person. It stays the same `Arc` for as long as it stays equal, so that a stream compares it cheaply.
    pub(crate) fn of(
        &self,
        directory: &Directory,
        person: &Person,
        now: Timestamp,
    ) -> Option<Arc<SupervisorScope>> {
        if !person.role.limitable() || (person.teams.is_empty() && person.companies.is_empty()) {
            return None;
        }
        let cached = self
            .0
            .lock()
            .get(&person.login)
            .map(|(known, it)| (known == person && it.holds(directory, now), Arc::clone(&it.value)));
        if let Some((true, scope)) = cached {
            return Some(scope);
        }
        let scope = SupervisorScope::of(directory, person, now)?;
        let scope =
            cached.map(|(_, old)| old).filter(|old| **old == scope).unwrap_or_else(|| Arc::new(scope));
        self.0
            .lock()
            .insert(person.login.clone(), (person.clone(), Derived::new(directory, now, Arc::clone(&scope))));
        Some(scope)
    }
}

/// The refusal of anything outside the scope. An unknown id gets the same.
fn outside() -> Status {
    status_of(RejectionKind::NotFound, "NOT_FOUND", Problem::nothing().detail)
}

/// A text field of a message; empty when it has none.
fn text(message: &DynamicMessage, field: &str) -> String {
    message.get_field_by_name(field).and_then(|it| it.as_str().map(str::to_owned)).unwrap_or_default()
}
