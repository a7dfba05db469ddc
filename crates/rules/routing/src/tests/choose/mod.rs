//! Which agent gets a contact.

mod certified;
mod lending;
mod news;
pub(super) mod presets;
pub(super) mod pushed;
pub(super) mod rings;
pub(super) mod selection;
pub(super) mod wanted;
