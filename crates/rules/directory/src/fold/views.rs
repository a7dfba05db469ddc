//! Saved views of the portal: their limits, and which people see and change them.

use std::collections::BTreeMap;

use super::Directory;
use super::supervision::Supervision;
use trunkline_model::facts::{DirectoryFact, Person, Role, SavedView};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{CompanyId, Timestamp, ViewId};

const PAGES: [&str; 2] = ["contacts", "reports"];
/// `caller` is a customer's number or a search text, which no erasure would reach here. `client` would bypass the view's company.
const REFUSED_KEYS: [&str; 2] = ["caller", "client"];
const TITLE_CHARS_MAX: usize = 60;
const QUERY_BYTES_MAX: usize = 1_000;
const VIEW_COUNT_MAX: usize = 30;
/// For each person and UTC day: every service reads these facts at its start.
const DAILY_SAVE_COUNT_MAX: u32 = 100;
const DAY_MS: i64 = 86_400_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ViewRejection {
    #[error("the view or its client does not exist")]
    Unknown,
    #[error("only a signed-in person has views")]
    NoPerson,
    #[error("only the owner of the view may change this")]
    NotOwner,
    #[error("a reader cannot share a view")]
    ReaderShares,
    #[error("choose a client before you share the view")]
    SharedWithoutClient,
    #[error("the name of a view has 1 to {TITLE_CHARS_MAX} characters on one line")]
    BadTitle,
    #[error("this page or these filters cannot be saved as a view")]
    BadAddress,
    #[error("a view with this name exists already")]
    TitleTaken,
    #[error("you have {VIEW_COUNT_MAX} views: delete one first")]
    TooMany,
    #[error("you have saved views {DAILY_SAVE_COUNT_MAX} times today: try again tomorrow")]
    TooOften,
}

/// A view that a person sees.
#[derive(Debug, Clone, Copy)]
pub struct VisibleView<'a> {
    pub view_id: &'a ViewId,
    pub view: &'a SavedView,
    pub owned: bool,
    pub editable: bool,
}

#[derive(Clone, PartialEq, Eq)]
struct ViewOwner {
    login: String,
    /// The revision that added the person. It tells successive people with one login apart.
    revision: u64,
    of_client: bool,
}

#[derive(Clone, Default)]
pub(super) struct SavedViews {
    by_id: BTreeMap<ViewId, (ViewOwner, SavedView)>,
    /// The last day on which each login saved, and how often.
    saves: BTreeMap<String, (i64, u32)>,
}

impl SavedViews {
    pub(super) fn remove(&mut self, view_id: &ViewId) {
        self.by_id.remove(view_id);
    }

    pub(super) fn hash_into(&self, hasher: &mut StateHasher) {
        for (view_id, (owner, view)) in &self.by_id {
            hasher.canonical_v1(view_id);
            hasher.canonical_v1(&owner.login);
            hasher.canonical_v1(view);
        }
    }

    fn save_count(&self, login: &str, at: Timestamp) -> u32 {
        self.saves.get(login).filter(|(day, _)| *day == at.0 / DAY_MS).map_or(0, |(_, count)| *count)
    }
}

impl Directory {
    /// The views of a person and those that are shared with the person, by id.
    pub fn views(&self, login: &str, at: Timestamp) -> Vec<VisibleView<'_>> {
        let Some((person, viewer)) = self.view_owner(login, at) else { return Vec::new() };
        let supervision = self.supervision(person, at);
        let visible = self.views.by_id.iter().filter_map(|(view_id, (owner, view))| {
            let owned = *owner == viewer;
            let shared = || {
                view.shared
                    && owner.of_client == viewer.of_client
                    && self.maintained(owner, view, at)
                    && supervision.as_ref().is_none_or(|it| self.covers_query(it, &view.query, at))
            };
            let editable = owned || person.role == Role::Administrator;
            ((owned || shared()) && self.covers_client(person, supervision.as_ref(), view, at))
                .then_some(VisibleView { view_id, view, owned, editable })
        });
        visible.collect()
    }

    /// Decides on a new view, or with `replacing` on a new version of one.
    pub fn save_view(
        &self,
        now: Timestamp,
        author: String,
        view_id: ViewId,
        replacing: bool,
        mut view: SavedView,
    ) -> Result<DirectoryFact, ViewRejection> {
        use ViewRejection::*;
        let person = self.person(&author, now).ok_or(NoPerson)?;
        let views = self.views(&author, now);
        let owned = !replacing || editable_view(&views, &view_id)?.owned;
        view.title = view.title.trim().to_owned();
        let title_fits = (1..=TITLE_CHARS_MAX).contains(&view.title.chars().count());
        let same_title = |it: &VisibleView<'_>| {
            *it.view_id != view_id
                && (&it.view.title, &it.view.page, &it.view.company_id, it.view.shared)
                    == (&view.title, &view.page, &view.company_id, view.shared)
        };
        let faults = [
            (!self.covers_client(person, self.supervision(person, now).as_ref(), &view, now), Unknown),
            (!owned && !view.shared, NotOwner),
            (view.shared && person.role == Role::Reader, ReaderShares),
            (view.shared && person.role.of_client() && view.company_id.is_none(), SharedWithoutClient),
            (!title_fits || view.title.contains(char::is_control), BadTitle),
            (!PAGES.contains(&view.page.as_str()) || !storable(&view.query), BadAddress),
            (views.iter().any(same_title), TitleTaken),
            (!replacing && views.iter().filter(|it| it.owned).count() >= VIEW_COUNT_MAX, TooMany),
            (self.views.save_count(&author, now) >= DAILY_SAVE_COUNT_MAX, TooOften),
        ];
        match faults.into_iter().find(|(found, _)| *found) {
            Some((_, rejection)) => Err(rejection),
            None => Ok(DirectoryFact::ViewSaved { view_id, view, author, saved_at: now }),
        }
    }

    pub fn delete_view(
        &self,
        now: Timestamp,
        author: String,
        view_id: ViewId,
    ) -> Result<DirectoryFact, ViewRejection> {
        editable_view(&self.views(&author, now), &view_id)?;
        Ok(DirectoryFact::ViewDeleted { view_id, author })
    }

    pub(super) fn store_view(&mut self, view_id: &ViewId, view: &SavedView, author: &str, at: Timestamp) {
        let count = self.views.save_count(author, at) + 1;
        self.views.saves.insert(author.to_owned(), (at.0 / DAY_MS, count));
        if let Some((_, stored)) = self.views.by_id.get_mut(view_id) {
            stored.clone_from(view);
        } else if let Some((_, owner)) = self.view_owner(author, at) {
            self.views.by_id.insert(view_id.clone(), (owner, view.clone()));
        }
    }

    fn view_owner(&self, login: &str, at: Timestamp) -> Option<(&Person, ViewOwner)> {
        let (person, revision) = (self.person(login, at)?, self.people.added_by(login, at)?);
        Some((person, ViewOwner { login: login.to_owned(), revision, of_client: person.role.of_client() }))
    }

    /// Whether any remaining user can delete a shared view. Administrators do not see those of clients.
    fn maintained(&self, owner: &ViewOwner, view: &SavedView, at: Timestamp) -> bool {
        !owner.of_client
            || self.view_owner(&owner.login, at).is_some_and(|(person, present)| {
                present == *owner && self.covers_client(person, None, view, at)
            })
    }

    fn covers_client(
        &self,
        person: &Person,
        limit: Option<&Supervision>,
        view: &SavedView,
        at: Timestamp,
    ) -> bool {
        let covered = |company_id: &CompanyId| {
            self.company(company_id, at).is_some()
                && (!person.role.of_client() || person.companies.contains(company_id))
                && limit.is_none_or(|it| it.companies.contains(company_id))
        };
        person.role != Role::Agent && view.company_id.as_ref().is_none_or(covered)
    }

    /// The gateway's check of scope does not see the ids within a query.
    fn covers_query(&self, limit: &Supervision, query: &str, at: Timestamp) -> bool {
        query.split('&').filter_map(|it| it.split_once('=')).all(|(key, value)| match key {
            "queue" => self.queues.last(value, at).is_some_and(|it| limit.companies.contains(&it.company_id)),
            "agent" => limit.agents.iter().any(|it| it.as_str() == value),
            _ => true,
        })
    }
}

fn editable_view<'a>(views: &[VisibleView<'a>], view_id: &ViewId) -> Result<VisibleView<'a>, ViewRejection> {
    let view = views.iter().find(|it| it.view_id == view_id).ok_or(ViewRejection::Unknown)?;
    view.editable.then_some(*view).ok_or(ViewRejection::NotOwner)
}

/// Keys are plain letters, so that no encoding hides a refused one. Values have only what `URLSearchParams` writes.
fn storable(query: &str) -> bool {
    let plain = |(key, value): (&str, &str)| {
        key.bytes().all(|it| it.is_ascii_alphabetic())
            && !REFUSED_KEYS.contains(&key)
            && value.bytes().all(|it| it.is_ascii_alphanumeric() || b"%*+-._".contains(&it))
    };
    query.len() <= QUERY_BYTES_MAX
        && query.split_terminator('&').all(|it| it.split_once('=').is_some_and(plain))
}
