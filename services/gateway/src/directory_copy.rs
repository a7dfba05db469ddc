//! The gateway's fold of the directory log, and values that are derived from it.

use std::ops::Deref;
use std::sync::Arc;

use trunkline_directory_rules::Directory;
use trunkline_gateway_rules::Acknowledgements;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_host::credentials::Credentials;
use trunkline_runtime_host::sources::Input;

/// The configuration with its keys and people, and the acknowledgements of alerts.
#[derive(Clone, Default)]
pub(crate) struct DirectoryCopy {
    keys: Credentials,
    pub(crate) acknowledgements: Acknowledgements,
}

impl Deref for DirectoryCopy {
    type Target = Credentials;

    fn deref(&self) -> &Credentials {
        &self.keys
    }
}

impl Projection for DirectoryCopy {
    type Event = Input;

    fn fold(&mut self, input: &Input) {
        self.keys.fold(input);
        if let Input::Directory(_, delivered) = input {
            delivered.outcome.facts.iter().for_each(|fact| self.acknowledgements.fold(fact));
        }
    }
}

/// A value that is computed from the configuration, but not from its people, keys or views, and holds until that changes.
pub(crate) struct Derived<T> {
    change_count: u64,
    /// When the next planned revision takes effect.
    until: Option<Timestamp>,
    pub(crate) value: Arc<T>,
}

impl<T> Derived<T> {
    pub(crate) fn new(directory: &Directory, now: Timestamp, value: Arc<T>) -> Self {
        Self { change_count: directory.change_count(), until: directory.next_change_after(now), value }
    }

    pub(crate) fn holds(&self, directory: &Directory, now: Timestamp) -> bool {
        self.change_count == directory.change_count() && self.until.is_none_or(|until| now < until)
    }
}
