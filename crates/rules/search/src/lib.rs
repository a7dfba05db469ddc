//! Full-text search in transcripts and threads, by signature files (Faloutsos and Christodoulakis, 1984).
//!
//! The index has one entry for each document: a Bloom filter of its words and of its pairs of words, and no text. A search
//! reads every entry of its period, and then checks the few candidates against their documents. Entries are independent, so
//! erasing a document removes every trace of it from the index.

#[cfg(test)]
mod tests;
mod words;

use std::collections::BTreeSet;

pub use crate::words::{words, words_of_lines};

/// The longest query, in bytes.
pub const QUERY_LEN_MAX: usize = 200;
/// The longest entry, in bytes. Four hours of speech need a tenth of it.
pub const ENTRY_LEN_MAX: usize = 1 << 18;

/// A word of this many letters also finds longer words. Words are indexed by their prefixes of these lengths.
const PREFIX_LENS: [usize; 2] = [5, 8];
/// The bits of a word. Half of a filter's bits are set, so one document in 2¹⁴ is a false candidate.
const WORD_BIT_COUNT: u64 = 14;
/// The bits of a pair, which only narrows down the documents that have both words.
const PAIR_BIT_COUNT: u64 = 5;
/// Length, time, number, whether the hashes are keyed, and the length of the id.
const HEAD_LEN: usize = 4 + 8 + 4 + 1 + 1;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QueryError {
    Empty,
    /// It is longer than [`QUERY_LEN_MAX`].
    TooLong,
}

/// How words with a digit match. An index and its queries must agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Codes {
    /// Like any other word.
    ByPrefix,
    /// Only whole. Order numbers share their first digits, so by prefix each would be a candidate for all others.
    Whole,
}

impl Codes {
    fn keeps_whole(self, word: &str) -> bool {
        self == Self::Whole && word.bytes().any(|it| it.is_ascii_digit())
    }
}

/// Words and quoted phrases, all of which a document must have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Query {
    /// The words of each phrase. `e-mail` is a phrase too.
    terms: Vec<Vec<String>>,
    codes: Codes,
}

impl Query {
    /// Reads a query as it is typed, with any kind of quotation marks.
    ///
    /// # Errors
    /// When it is empty or too long.
    pub fn parse(text: &str, codes: Codes) -> Result<Self, QueryError> {
        if text.len() > QUERY_LEN_MAX {
            return Err(QueryError::TooLong);
        }
        let mut terms = Vec::new();
        for (index, part) in text.split(['"', '“', '”', '„', '«', '»']).enumerate() {
            match index % 2 {
                0 => terms.extend(part.split_whitespace().map(words)),
                _ => terms.push(words(part)),
            }
        }
        terms.retain(|it| !it.is_empty());
        if terms.is_empty() { Err(QueryError::Empty) } else { Ok(Self { terms, codes }) }
    }

    /// The lines in which a term begins, as field and line; `None` unless the document has every term.
    pub fn find(&self, fields: &[Vec<&str>]) -> Option<BTreeSet<(usize, usize)>> {
        let said: Vec<_> = fields.iter().map(|it| words_of_lines(it)).collect();
        let fits = |wanted: &str, word: &str| {
            word == wanted
                || (word.starts_with(wanted)
                    && wanted.chars().count() >= PREFIX_LENS[0]
                    && !self.codes.keeps_whole(wanted))
        };
        let mut lines = BTreeSet::new();
        for term in &self.terms {
            let mut found = false;
            for (field, words) in said.iter().enumerate() {
                for window in words
                    .windows(term.len())
                    .filter(|it| term.iter().zip(*it).all(|(wanted, (_, word))| fits(wanted, word)))
                {
                    found = true;
                    lines.insert((field, window[0].0));
                }
            }
            if !found {
                return None;
            }
        }
        Some(lines)
    }

    /// What to look for in entries that were made with `key`, or without one.
    pub fn probe(&self, key: Option<u64>) -> Probe {
        let hashes = |key: u64| {
            let words = self.terms.iter().flatten().filter_map(|it| prefixes(it, self.codes).last());
            let words = words.map(|it| (hash(key, &[it]), WORD_BIT_COUNT));
            words.chain(self.terms.iter().flat_map(|it| it.windows(2)).map(|it| pair(key, it))).collect()
        };
        Probe(vec![[hashes(0), hashes(key.unwrap_or(0))]])
    }
}

/// The hashes of alternative queries and the bits of each: for entries without a key, and for those with it.
#[derive(Debug, Clone, Default)]
pub struct Probe(Vec<[Vec<(u64, u64)>; 2]>);

impl Probe {
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self([self.0, other.0].concat())
    }
}

#[derive(Debug, Clone, Copy)]
pub struct Entry<'a> {
    /// The Unix time by which candidates sort.
    pub at_ms: i64,
    pub id: &'a [u8],
    /// Tells apart the documents of one id, such as the recordings of a contact.
    pub number: u32,
    pub bytes: &'a [u8],
}

/// The entry of a document, given each field's lines. No phrase spans two fields. Without `key`, the entry cannot be tested for words.
pub fn entry(
    at_ms: i64,
    id: &str,
    number: u32,
    key: Option<u64>,
    codes: Codes,
    fields: &[Vec<&str>],
) -> Vec<u8> {
    let mut hashes = Vec::new();
    for lines in fields {
        let said: Vec<String> = lines.iter().flat_map(|it| words(it)).collect();
        let key = key.unwrap_or(0);
        hashes.extend(
            said.iter().flat_map(|it| prefixes(it, codes)).map(|it| (hash(key, &[it]), WORD_BIT_COUNT)),
        );
        hashes.extend(said.windows(2).map(|it| pair(key, it)));
    }
    hashes.sort_unstable();
    hashes.dedup();
    // A filter of n / ln 2 bits has half of them set after n insertions.
    let bit_count = hashes.iter().map(|(_, count)| *count as usize).sum::<usize>() * 13 / 9;
    let mut filter = vec![0; (bit_count / 8 + 16).min(ENTRY_LEN_MAX - HEAD_LEN - 255)];
    for (hash, count) in hashes {
        for bit in bits(hash, count, filter.len()) {
            filter[bit / 8] |= 1 << (bit % 8);
        }
    }
    let len = (HEAD_LEN + id.len() + filter.len()) as u32;
    let flags = [u8::from(key.is_some()), id.len() as u8];
    let parts: [&[u8]; 6] =
        [&len.to_le_bytes(), &at_ms.to_le_bytes(), &number.to_le_bytes(), &flags, id.as_bytes(), &filter];
    parts.concat()
}

/// Passes each whole entry at the start of `bytes` to `each`; with a probe, only the candidates. Returns the length of all of them.
pub fn scan(bytes: &[u8], probe: Option<&Probe>, each: &mut dyn FnMut(Entry<'_>)) -> usize {
    let mut read_len = 0;
    while let Some((entry, keyed, filter)) = first_entry(&bytes[read_len..]) {
        let set = |(hash, count): &(u64, u64)| {
            bits(*hash, *count, filter.len()).all(|bit| filter[bit / 8] & (1 << (bit % 8)) != 0)
        };
        if probe.is_none_or(|it| it.0.iter().any(|query| query[usize::from(keyed)].iter().all(set))) {
            each(entry);
        }
        read_len += entry.bytes.len();
    }
    read_len
}

fn first_entry(bytes: &[u8]) -> Option<(Entry<'_>, bool, &[u8])> {
    let bytes = bytes.get(..u32::from_le_bytes(*bytes.first_chunk()?) as usize)?;
    let (at_ms, rest) = bytes.get(4..)?.split_first_chunk()?;
    let (number, rest) = rest.split_first_chunk()?;
    let ([keyed, id_len], rest) = rest.split_first_chunk::<2>()?;
    let (id, filter) = rest.split_at_checked(usize::from(*id_len))?;
    let (at_ms, number) = (i64::from_le_bytes(*at_ms), u32::from_le_bytes(*number));
    (!filter.is_empty()).then_some((Entry { at_ms, id, number, bytes }, *keyed != 0, filter))
}

/// A word's keys in the index, shortest first. A short word is its own key.
fn prefixes(word: &str, codes: Codes) -> impl Iterator<Item = &str> {
    let letter_count = word.chars().count();
    let lens = PREFIX_LENS.into_iter().filter(move |len| *len == PREFIX_LENS[0] || *len <= letter_count);
    let whole = codes.keeps_whole(word);
    lens.map(move |len| if whole { letter_count } else { len })
        .map(|len| &word[..word.char_indices().nth(len).map_or(word.len(), |(at, _)| at)])
}

fn pair(key: u64, words: &[String]) -> (u64, u64) {
    let short = |index: usize| prefixes(&words[index], Codes::ByPrefix).next().unwrap_or_default();
    (hash(key, &[short(0), " ", short(1)]), PAIR_BIT_COUNT)
}

fn hash(key: u64, parts: &[&str]) -> u64 {
    parts.iter().flat_map(|it| it.bytes()).fold(key, |state, byte| mix(state ^ u64::from(byte)))
}

/// The places of a hash in a filter of `len` bytes.
fn bits(hash: u64, count: u64, len: usize) -> impl Iterator<Item = usize> {
    (0..count).map(move |index| (((mix(hash ^ index) >> 32) * (8 * len as u64)) >> 32) as usize)
}

/// One step of SplitMix64.
fn mix(state: u64) -> u64 {
    let state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let state = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let state = (state ^ (state >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    state ^ (state >> 31)
}
