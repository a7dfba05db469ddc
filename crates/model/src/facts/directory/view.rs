//! Saved views of the portal.

use crate::vocabulary::CompanyId;

/// A page of the portal with its filters.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SavedView {
    pub title: String,
    pub page: String,
    /// `None` for all clients of the person who opens it.
    pub company_id: Option<CompanyId>,
    /// The URL-encoded query of the page's address.
    pub query: String,
    pub shared: bool,
}
