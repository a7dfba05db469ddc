//! Paging of lists, after AIP-158: `page_size`, `page_token` and `next_page_token`.
//!
//! A token is the key of the last row of its page, never an offset, so rows that are added or removed between two pages cause
//! no gap and no repeat. Clients keep tokens across upgrades: the text of a list's cursor must stay readable.

use std::cmp::Reverse;

use tonic::Status;
use trunkline_model::vocabulary::{AgentId, ContactId, EvaluationId, InvoiceId, ItemId, Timestamp};

use crate::grpc::{RejectionKind, status_of};

/// The page sizes of one list.
#[derive(Debug, Clone, Copy)]
pub struct PageSizes {
    /// For a request without `page_size`.
    pub default: usize,
    /// A larger `page_size` is lowered to this.
    pub max: usize,
}

impl PageSizes {
    /// For a list that a release answered whole. A client that sends no `page_size` still gets all of it.
    pub const WHOLE: Self = Self::new(usize::MAX, 1_000);

    pub const fn new(default: usize, max: usize) -> Self {
        Self { default, max }
    }
}

/// The page that a request asks for. `K` is the key of a row, and is unique in its list.
///
/// [`Pager::sort`], [`Pager::page`] and [`Pager::cut`] return the rows of the page and its `next_page_token`.
#[derive(Debug, Clone)]
pub struct Pager<K> {
    size: usize,
    after: Option<K>,
}

impl<K: Cursor> Pager<K> {
    /// # Errors
    /// INVALID_ARGUMENT when the token is no key of this list.
    pub fn new(page_size: u32, page_token: &str, sizes: PageSizes) -> Result<Self, Status> {
        let size = if page_size == 0 { sizes.default } else { sizes.max.min(page_size as usize) };
        let after = (!page_token.is_empty()).then(|| K::from_token(page_token).ok_or_else(malformed_token));
        Ok(Self { size, after: after.transpose()? })
    }

    pub fn size(&self) -> usize {
        self.size
    }

    /// The key of the previous page's last row.
    pub fn after(&self) -> Option<&K> {
        self.after.as_ref()
    }

    /// How many rows to read from a store. The extra one tells whether another page follows.
    pub fn read_count(&self) -> usize {
        self.size.saturating_add(1)
    }

    /// Whether the request is for the whole list in one answer.
    pub fn whole(&self) -> bool {
        self.size == usize::MAX && self.after.is_none()
    }

    /// Pages rows in any order. The whole list keeps the order that it has, which released clients rely on.
    pub fn sort<T>(&self, rows: impl IntoIterator<Item = T>, key: impl Fn(&T) -> K) -> (Vec<T>, String)
    where
        K: Ord,
    {
        let mut rows: Vec<T> = rows.into_iter().collect();
        if !self.whole() {
            rows.sort_by_cached_key(&key);
        }
        self.page(rows, key)
    }

    /// Pages rows that are in the order of their keys.
    pub fn page<T>(&self, rows: impl IntoIterator<Item = T>, key: impl Fn(&T) -> K) -> (Vec<T>, String)
    where
        K: Ord,
    {
        let seen = |row: &T| self.after.as_ref().is_some_and(|after| key(row) <= *after);
        self.cut(rows.into_iter().skip_while(seen), &key)
    }

    /// Pages rows that begin after the cursor. It takes at most [`Pager::read_count`] of them.
    pub fn cut<T>(&self, rows: impl IntoIterator<Item = T>, key: impl Fn(&T) -> K) -> (Vec<T>, String) {
        let mut rows = rows.into_iter();
        let page: Vec<T> = rows.by_ref().take(self.size).collect();
        let last = page.last().filter(|_| page.len() == self.size && rows.next().is_some());
        let token = last.map(|row| key(row).to_token()).unwrap_or_default();
        (page, token)
    }

    /// The rows after the cursor's own, for a list whose keys have no order and that never loses a row.
    pub fn resume<I: Iterator>(&self, mut rows: I, key: impl Fn(&I::Item) -> K) -> I
    where
        K: PartialEq,
    {
        if let Some(after) = &self.after {
            rows.find(|row| key(row) == *after);
        }
        rows
    }
}

pub fn malformed_token() -> Status {
    let message = "page_token is not a next_page_token of this list";
    status_of(RejectionKind::InvalidArgument, "MALFORMED_PAGE_TOKEN", message)
}

/// A row's key as the text of a token. Dots separate the parts of a tuple.
pub trait Cursor: Sized {
    fn to_token(&self) -> String;
    fn from_token(token: &str) -> Option<Self>;
}

macro_rules! cursors_as_displayed {
    ($($key:ty),*) => {$(
        impl Cursor for $key {
            fn to_token(&self) -> String {
                self.to_string()
            }

            fn from_token(token: &str) -> Option<Self> {
                token.parse().ok()
            }
        }
    )*};
}

cursors_as_displayed!(i64, u32, u64, usize, AgentId, ContactId, EvaluationId, InvoiceId, ItemId);

impl Cursor for Timestamp {
    fn to_token(&self) -> String {
        self.0.to_token()
    }

    fn from_token(token: &str) -> Option<Self> {
        i64::from_token(token).map(Self)
    }
}

/// An id of any kind, as a message carries it. Other text is a [`TextKey`].
impl Cursor for String {
    fn to_token(&self) -> String {
        self.clone()
    }

    fn from_token(token: &str) -> Option<Self> {
        let (prefix, name) = token.split_once('_')?;
        let prefixed = !prefix.is_empty() && prefix.bytes().all(|it| it.is_ascii_lowercase());
        // All kinds of id have the same alphabet.
        (prefixed && ItemId::from_name(name).is_ok()).then(|| token.to_owned())
    }
}

/// A key of free text, such as a login. Its token is hexadecimal, so it has no dot and needs no escaping in a URL.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct TextKey(pub String);

impl Cursor for TextKey {
    fn to_token(&self) -> String {
        hex::encode(&self.0)
    }

    fn from_token(token: &str) -> Option<Self> {
        String::from_utf8(hex::decode(token).ok()?).ok().map(Self)
    }
}

impl<K: Cursor> Cursor for Reverse<K> {
    fn to_token(&self) -> String {
        self.0.to_token()
    }

    fn from_token(token: &str) -> Option<Self> {
        K::from_token(token).map(Self)
    }
}

impl<A: Cursor, B: Cursor> Cursor for (A, B) {
    fn to_token(&self) -> String {
        format!("{}.{}", self.0.to_token(), self.1.to_token())
    }

    fn from_token(token: &str) -> Option<Self> {
        let (first, second) = token.split_once('.')?;
        Some((A::from_token(first)?, B::from_token(second)?))
    }
}

impl<A: Cursor, B: Cursor, C: Cursor> Cursor for (A, B, C) {
    fn to_token(&self) -> String {
        format!("{}.{}.{}", self.0.to_token(), self.1.to_token(), self.2.to_token())
    }

    fn from_token(token: &str) -> Option<Self> {
        <(A, (B, C))>::from_token(token).map(|(first, (second, third))| (first, second, third))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::collection::{btree_set, vec};
    use proptest::prelude::*;

    use super::*;
    use crate::grpc::reason_of;

    fn pager<K: Cursor>(page_size: u32, page_token: &str) -> Pager<K> {
        Pager::new(page_size, page_token, PageSizes::WHOLE).unwrap()
    }

    #[test]
    fn a_page_has_the_default_or_at_most_the_maximum_and_a_token_only_when_rows_follow() {
        for (page_size, page_token, rows, next) in [
            (0, "", vec![1, 2], "2"),
            (1, "", vec![1], "1"),
            (u32::MAX, "", vec![1, 2, 3], "3"),
            (3, "2", vec![3, 4, 5], ""),
            (0, "4", vec![5], ""),
            (0, "9", vec![], ""),
        ] {
            let pager = Pager::new(page_size, page_token, PageSizes::new(2, 3)).unwrap();
            assert_eq!(
                pager.page(1..=5_u64, |it| *it),
                (rows, next.to_owned()),
                "{page_size} after {page_token}"
            );
        }
    }

    #[test]
    fn the_whole_list_is_neither_cut_nor_reordered() {
        let rows: Vec<u64> = (0..5_000).rev().collect();
        assert_eq!(pager(0, "").sort(rows.clone(), |it| *it), (rows.clone(), String::new()));
        assert_eq!(pager(2, "").sort(rows, |it| *it), (vec![0, 1], "1".to_owned()));
    }

    #[test]
    fn a_list_in_the_order_of_arrival_resumes_after_the_last_row() {
        let rest = |token| pager(2, token).resume([7_u64, 3, 9, 1].into_iter(), |it| *it).collect::<Vec<_>>();
        assert_eq!([rest(""), rest("3"), rest("4")], [vec![7, 3, 9, 1], vec![9, 1], vec![]]);
    }

    #[test]
    fn tokens_keep_the_text_that_releases_handed_out() {
        let contact = Reverse((Timestamp(1_700), ContactId::parse("ctc_a1").unwrap()));
        assert_eq!(pager(1, "1700.ctc_a1").after(), Some(&contact));
        assert_eq!(contact.to_token(), "1700.ctc_a1");
        let item = (-5_i64, 2_usize, "itm_b-2".to_owned());
        assert_eq!(pager(1, "-5.2.itm_b-2").after(), Some(&item));
        assert_eq!(item.to_token(), "-5.2.itm_b-2");
    }

    #[test]
    fn a_malformed_token_is_an_invalid_argument() {
        for token in [
            "1",
            "x.agt_a.61",
            "1.agt.61",
            "1._a.61",
            "1.agt_A.61",
            "1.agt_a.6",
            "1.agt_a.ff",
            "1.agt_a.61.61",
        ] {
            let status = Pager::<(i64, String, TextKey)>::new(1, token, PageSizes::WHOLE).unwrap_err();
            let expected = (tonic::Code::InvalidArgument, Some("MALFORMED_PAGE_TOKEN"));
            assert_eq!((status.code(), reason_of(&status)), expected, "{token}");
        }
    }

    proptest! {
        #[test]
        fn changes_between_pages_cause_no_gap_and_no_repeat(
            mut rows in btree_set("[a-c.]{1,3}", 0..40),
            mut changes in vec(btree_set("[a-c.]{1,3}", 0..8), 0..20),
            page_size in 1..6_u32,
        ) {
            let (mut lasting, mut seen, mut token) = (rows.clone(), Vec::new(), String::new());
            loop {
                let (page, next) = pager(page_size, &token).sort(rows.clone(), |it| Reverse(TextKey(it.clone())));
                prop_assert!(page.len() <= page_size as usize);
                seen.extend(page);
                if next.is_empty() {
                    break;
                }
                token = next;
                // Each changed row is removed if it exists, and added if not.
                let changed: BTreeSet<String> = changes.pop().unwrap_or_default();
                (rows, lasting) = (&rows ^ &changed, &lasting - &changed);
            }
            prop_assert!(seen.is_sorted_by(|earlier, later| earlier > later), "{seen:?}");
            prop_assert!(lasting.iter().all(|it| seen.contains(it)), "{lasting:?} in {seen:?}");
        }
    }
}
