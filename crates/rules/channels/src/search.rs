//! What the search indexes of a thread, and what matches a query (ADR 0089).

use std::collections::BTreeSet;

use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{ContactId, PhoneNumber, ThreadId};
use trunkline_search::{Codes, Entry, Probe, QUERY_LEN_MAX, Query, QueryError, entry, words};

use crate::index::Index;
use crate::records::{CaseRecord, ContactRecord, MessageRecord, ThreadRecord};
use crate::rows::Order::{Ascending, Descending};
use crate::rows::{between, key};

/// A number is indexed by its last digits, which are the same in its national and its international form.
const NUMBER_END_LEN: usize = 7;
/// In characters.
const EXCERPT_LEN: usize = 160;
/// The most characters of an excerpt before the match.
const EXCERPT_LEAD_LEN: usize = 30;
/// A longer beginning finds any word.
const BEGINNING_LEN_MAX: usize = 4;
/// The letters of European Latin alphabets, and what is typed for them on another keyboard.
#[rustfmt::skip]
const PLAIN_LETTERS: [(&str, &str); 19] = [
    ("àáâãäåāăą", "a"), ("çćč", "c"), ("ďđ", "d"), ("èéêëēėęě", "e"), ("ğģ", "g"), ("ìíîïīįı", "i"), ("ķ", "k"), ("ĺļľł", "l"),
    ("ñńņň", "n"), ("òóôõöøő", "o"), ("ŕř", "r"), ("śşšș", "s"), ("ţťț", "t"), ("ùúûüūůűų", "u"), ("ýÿ", "y"), ("źżž", "z"),
    ("ß", "ss"), ("æ", "ae"), ("œ", "oe"),
];

/// A text without case and accents. A change to this needs a new folder for the index.
pub(crate) fn folded(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    for letter in search_key(text).chars().filter(|it| !('\u{300}'..='\u{36f}').contains(it)) {
        let accented = ('ß'..='ț').contains(&letter);
        match accented.then(|| PLAIN_LETTERS.iter().find(|it| it.0.contains(letter))).flatten() {
            Some((_, letters)) => plain.push_str(letters),
            None => plain.push(letter),
        }
    }
    plain
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DocumentKind {
    Customer,
    Case,
    Message,
}

/// The id of an entry is that of its thread. A customer's ends with `/`, and a case's with `/` and the id of its content.
pub fn split_entry_id(id: &[u8]) -> (&[u8], DocumentKind) {
    match id.iter().position(|it| *it == b'/') {
        None => (id, DocumentKind::Message),
        Some(at) if at + 1 == id.len() => (&id[..at], DocumentKind::Customer),
        Some(at) => (&id[..at], DocumentKind::Case),
    }
}

fn case_entry_id(case: &CaseRecord) -> String {
    format!("{}/{}", case.thread_id, case.content_id)
}

/// The searchable text of a customer, a case or a message.
#[derive(Debug, Clone, Default)]
pub struct Document {
    fields: Vec<String>,
    /// Apart from the words, so that a user who sees numbers masked cannot test for them.
    numbers: Vec<PhoneNumber>,
}

impl Document {
    /// An excerpt is cut from the first field that matches.
    pub fn of_message(fields: Vec<String>) -> Self {
        Self { fields, numbers: Vec::new() }
    }

    /// From the stored name and addresses. A number is whatever the gateway would mask.
    pub fn of_customer<'a>(texts: impl IntoIterator<Item = &'a String>) -> Self {
        let mut document = Self::default();
        for text in texts {
            match PhoneNumber::kept(text).or_else(|_| PhoneNumber::parse(text)) {
                Ok(number) => document.numbers.push(number),
                Err(_) => document.fields.push(text.clone()),
            }
        }
        // A name is found while it is still being typed. The beginnings of numbers would hide the case that has that number.
        for word in
            words(&folded(&document.fields.join(" "))).iter().filter(|it| !it.starts_with(char::is_numeric))
        {
            let ends = word.char_indices().skip(1).take(BEGINNING_LEN_MAX);
            document.fields.extend(ends.map(|(at, _)| word[..at].to_owned()));
            document.fields.extend(word.find(char::is_numeric).map(|at| word[..at].to_owned()));
        }
        document
    }

    /// The document of a case of this customer.
    #[must_use]
    pub fn with_case(mut self, case: &CaseRecord, title: String) -> Self {
        self.fields.extend([case.case_number.to_string(), title]);
        self
    }

    pub fn customer_entry(&self, key: u64, thread: &ThreadRecord) -> Vec<u8> {
        self.entry(key, thread.opened_at.0, &format!("{}/", thread.thread_id), 0)
    }

    pub fn case_entry(&self, key: u64, thread: &ThreadRecord, case: &CaseRecord) -> Vec<u8> {
        self.entry(key, thread.opened_at.0, &case_entry_id(case), case.case_number)
    }

    pub fn message_entry(&self, key: u64, thread_id: &ThreadId, message: &MessageRecord) -> Vec<u8> {
        self.entry(key, message.added_at.0, thread_id.as_str(), message.number)
    }

    fn entry(&self, key: u64, at_ms: i64, id: &str, number: u64) -> Vec<u8> {
        let numbers = self.numbers.iter().map(|it| number_end(&digits(it.reveal())).to_owned());
        let texts: Vec<String> = self.fields.iter().map(|it| folded(it)).chain(numbers).collect();
        let fields: Vec<Vec<&str>> = texts.iter().map(|it| vec![it.as_str()]).collect();
        entry(at_ms, id, u32::try_from(number).unwrap_or(u32::MAX), Some(key), Codes::Whole, &fields)
    }
}

fn digits(text: &str) -> String {
    text.chars().filter(char::is_ascii_digit).collect()
}

fn number_end(digits: &str) -> &str {
    &digits[digits.len().saturating_sub(NUMBER_END_LEN)..]
}

/// Words, a telephone number, or both. A document needs only one of the two.
#[derive(Debug, Clone)]
pub struct ThreadQuery {
    words: Option<Query>,
    digits: String,
}

impl ThreadQuery {
    /// # Errors
    /// When both are empty, or one is too long.
    pub fn parse(words: &str, number: &str) -> Result<Self, QueryError> {
        if words.len().max(number.len()) > QUERY_LEN_MAX {
            return Err(QueryError::TooLong);
        }
        let digits = digits(&number.replace("(0)", ""));
        match Query::parse(&folded(words), Codes::Whole) {
            Err(QueryError::Empty) if !digits.is_empty() => Ok(Self { words: None, digits }),
            words => Ok(Self { words: Some(words?), digits }),
        }
    }

    pub fn probe(&self, key: u64) -> Probe {
        let number = Query::parse(number_end(&self.digits), Codes::Whole).ok();
        self.words.iter().chain(&number).fold(Probe::default(), |all, it| all.or(it.probe(Some(key))))
    }

    /// An excerpt around the first word that matches; `None` unless the document matches. It is empty for a number.
    pub fn find(&self, document: &Document) -> Option<String> {
        if document.numbers.iter().any(|it| self.is_number(it)) {
            return Some(String::new());
        }
        let keys: Vec<Vec<String>> =
            document.fields.iter().map(|it| it.split_whitespace().map(folded).collect()).collect();
        let fields: Vec<Vec<&str>> = keys.iter().map(|it| it.iter().map(String::as_str).collect()).collect();
        let (field, place) = self.words.as_ref()?.find(&fields)?.pop_first()?;
        Some(excerpt(&document.fields[field], place))
    }

    fn is_number(&self, number: &PhoneNumber) -> bool {
        let (known, typed) = (digits(number.reveal()), self.digits.as_str());
        let ends_with = |it: &str| it.len() >= NUMBER_END_LEN && known.ends_with(it);
        (!typed.is_empty() && known == typed)
            || ends_with(typed)
            || ends_with(typed.trim_start_matches('0'))
            || number
                .parts()
                .is_some_and(|(_, prefix, national)| typed.strip_prefix(prefix) == Some(national))
    }
}

/// `place` counts the text's parts between white space.
fn excerpt(text: &str, place: usize) -> String {
    let (words, mut lead_len) = (text.split_whitespace().take(place + EXCERPT_LEN).collect::<Vec<_>>(), 0);
    let lead = words[..place].iter().rev().take_while(|it| {
        lead_len += it.chars().count() + 1;
        lead_len <= EXCERPT_LEAD_LEN
    });
    let first = place - lead.count();
    let rest = words[first..].join(" ");
    let end = rest.char_indices().nth(EXCERPT_LEN).map_or(rest.len(), |(at, _)| at);
    let ellipsis = |cut: bool| if cut { "…" } else { "" };
    [ellipsis(first > 0), &rest[..end], ellipsis(end < rest.len())].concat()
}

/// The entries that the index has of one thread. Messages are added in order, and after the entries that they change.
#[derive(Debug, Default)]
pub struct IndexedThread {
    pub last_number: u64,
    last_at_ms: i64,
    message_count: u64,
    cases: BTreeSet<(Vec<u8>, u64)>,
    /// The whole entries of its customer and its cases.
    pub headers: BTreeSet<Vec<u8>>,
    pub byte_count: u64,
}

impl IndexedThread {
    pub fn add(&mut self, entry: Entry<'_>) {
        self.byte_count += entry.bytes.len() as u64;
        let kind = split_entry_id(entry.id).1;
        if kind == DocumentKind::Message {
            (self.last_number, self.last_at_ms) = (entry.number.into(), entry.at_ms);
            self.message_count += 1;
        } else {
            self.headers.insert(entry.bytes.to_vec());
            self.cases.extend((kind == DocumentKind::Case).then(|| (entry.id.to_vec(), entry.number.into())));
        }
    }

    /// Whether the entries must go: the thread is erased, a removal came between two additions, or a recovery has lost messages,
    /// whose numbers are given out again.
    pub fn is_outdated(&self, index: Index<'_>, thread: &ThreadRecord) -> bool {
        let last_at = index.message(&thread.thread_id, self.last_number).map(|it| it.added_at);
        thread.erased
            || self.message_count != self.last_number
            || last_at.unwrap_or_default().0 != self.last_at_ms
    }

    pub fn is_complete(&self, index: Index<'_>, thread: &ThreadRecord) -> bool {
        let has = |it: &CaseRecord| self.cases.contains(&(case_entry_id(it).into(), it.case_number));
        self.last_number == thread.last_number && index.thread_cases(thread).iter().all(has)
    }
}

impl Index<'_> {
    /// The threads, also erased ones, whose ids lie between two names.
    pub fn threads_between(self, first_name: &str, end_name: &str) -> Vec<ThreadRecord> {
        between(self.0, &key::threads(first_name), &key::threads(end_name), Ascending, usize::MAX)
    }

    /// The last thread whose id sorts before a name.
    pub fn thread_before(self, name: &str) -> Option<ThreadRecord> {
        between(self.0, &key::threads(""), &key::threads(name), Descending, 1).pop()
    }

    /// A thread's cases, newest first.
    pub fn thread_cases(self, thread: &ThreadRecord) -> Vec<CaseRecord> {
        let previous = |it: &CaseRecord| self.case(&it.company_id, it.previous_case_number);
        std::iter::successors(self.case_of(thread), previous).collect()
    }

    /// `first`, and then the thread's newest contact of each agent who did not serve that one.
    pub fn contacts_by_agent(
        self,
        thread_id: &ThreadId,
        first: Option<ContactId>,
    ) -> Vec<(ContactId, ContactRecord)> {
        let (mut contacts, mut agent_ids) = (Vec::new(), BTreeSet::new());
        for contact_id in first.into_iter().chain(self.thread_contacts(thread_id).into_iter().rev()) {
            let Some(contact) = self.contact(&contact_id) else { continue };
            if contacts.is_empty() || contact.agent_ids.iter().any(|it| !agent_ids.contains(it)) {
                agent_ids.extend(contact.agent_ids.clone());
                contacts.push((contact_id, contact));
            }
        }
        contacts
    }

    /// The contact in which a message was written. A contact is named after the message that opened it, and names sort by time.
    pub fn contact_of_message(self, thread_id: &ThreadId, message: &MessageRecord) -> Option<ContactId> {
        let (contacts, own) = (self.thread_contacts(thread_id), message.message_id.as_str());
        let begun = |it: &&ContactId| {
            it.as_str().split_once('_').map(|it| it.1) <= own.split_once('_').map(|it| it.1)
        };
        contacts.iter().rfind(begun).or(contacts.first()).cloned()
    }
}

#[cfg(test)]
mod tests {
    use trunkline_search::scan;

    use super::*;

    /// As a search does: by the entry, and then by the text.
    fn found(document: &Document, words: &str, number: &str) -> Option<String> {
        let (query, mut candidate) = (ThreadQuery::parse(words, number).unwrap(), false);
        scan(&document.entry(7, 0, "thr_a", 1), Some(&query.probe(7)), &mut |_| candidate = true);
        query.find(document).filter(|_| candidate)
    }

    #[test]
    fn a_customer_is_found_by_any_spelling_of_name_and_number_but_no_word_finds_the_number() {
        let texts = ["Е\u{308}лкина Алёна", "+79160123456", "+491713920008", "a.elkina@example.org"];
        let customer = Document::of_customer(&texts.map(String::from));
        for words in ["алена ЁЛКИН", "A.Elkina@example.org", "elkina"] {
            assert!(found(&customer, words, "").is_some(), "{words}");
        }
        for number in
            ["8 (916) 012-34-56", "012-34-56", "0171 3920008", "0049 171 3920008", "+49 (0)171 3920008"]
        {
            assert!(found(&customer, "", number).is_some(), "{number}");
        }
        for (words, number) in [("0123456", ""), ("+79160123456", ""), ("", "+79170123456"), ("", "3456")] {
            assert_eq!(found(&customer, words, number), None, "{words}{number}");
        }
    }

    #[test]
    fn a_customer_is_found_without_accents_and_by_the_beginnings_of_words() {
        let customer = Document::of_customer(
            &["Łukasz Mu\u{308}ller-Weiß", "pianist1985@163.example"].map(String::from),
        );
        for words in ["Müller", "muller-weiss", "lukasz m", "Mül", "piani", "pianist1985"] {
            assert!(found(&customer, words, "").is_some(), "{words}");
        }
        for words in ["lukasz x", "uller", "16"] {
            assert_eq!(found(&customer, words, ""), None, "{words}");
        }
    }

    #[test]
    fn an_excerpt_shows_the_match_in_its_own_spelling() {
        let text = format!("{}\r\n(Счёт)  №5 {}", "длинное ".repeat(50), "я".repeat(500));
        let message = Document::of_message(vec![text, "Refund".to_owned()]);
        let shown = format!("…длинное длинное длинное (Счёт) №5 {}…", "я".repeat(126));
        assert_eq!(found(&message, "refund счет", ""), Some(shown));
        assert_eq!(found(&message, "refund", "").as_deref(), Some("Refund"));
    }
}
