//! Search in transcripts by signature files (Faloutsos and Christodoulakis, 1984).
//!
//! The index has one entry for each transcript: a Bloom filter of its words and of its pairs of words, and no text. A search
//! reads every entry of its period, and then checks the few candidates against their transcripts. Entries are independent, so
//! erasing a transcript removes every trace of it from the index.

use std::collections::BTreeSet;

use crate::phrases::{words, words_of_lines};

/// The longest query, in bytes.
pub const QUERY_LEN_MAX: usize = 200;
/// The longest entry, in bytes. Four hours of speech need a tenth of it.
pub const ENTRY_LEN_MAX: usize = 1 << 18;

/// A word of this many letters also finds longer words. Words are indexed by their prefixes of these lengths.
const PREFIX_LENS: [usize; 2] = [5, 8];
/// The bits of a word. Half of a filter's bits are set, so one transcript in 2¹⁴ is a false candidate.
const WORD_BIT_COUNT: u64 = 14;
/// The bits of a pair, which only narrows down the transcripts that have both words.
const PAIR_BIT_COUNT: u64 = 5;
/// Length, arrival, recording, whether the hashes are keyed, and the length of the contact's id.
const HEAD_LEN: usize = 4 + 8 + 4 + 1 + 1;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QueryError {
    Empty,
    /// It is longer than [`QUERY_LEN_MAX`].
    TooLong,
}

/// Words and quoted phrases, all of which a transcript must have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Query {
    /// The words of each phrase. `e-mail` is a phrase too.
    terms: Vec<Vec<String>>,
}

impl Query {
    /// Reads a query as it is typed, with any kind of quotation marks.
    ///
    /// # Errors
    /// When it is empty or too long.
    pub fn parse(text: &str) -> Result<Self, QueryError> {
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
        if terms.is_empty() { Err(QueryError::Empty) } else { Ok(Self { terms }) }
    }

    /// The lines in which a term begins, as speaker and line; `None` unless the transcript has every term.
    pub fn find(&self, speakers: &[Vec<&str>]) -> Option<BTreeSet<(usize, usize)>> {
        let said: Vec<_> = speakers.iter().map(|it| words_of_lines(it)).collect();
        let fits = |wanted: &str, word: &str| {
            word == wanted || (word.starts_with(wanted) && wanted.chars().count() >= PREFIX_LENS[0])
        };
        let mut lines = BTreeSet::new();
        for term in &self.terms {
            let mut found = false;
            for (speaker, words) in said.iter().enumerate() {
                for window in words
                    .windows(term.len())
                    .filter(|it| term.iter().zip(*it).all(|(wanted, (_, word))| fits(wanted, word)))
                {
                    found = true;
                    lines.insert((speaker, window[0].0));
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
            let words = self.terms.iter().flatten().filter_map(|it| prefixes(it).last());
            let words = words.map(|it| (hash(key, &[it]), WORD_BIT_COUNT));
            words.chain(self.terms.iter().flat_map(|it| it.windows(2)).map(|it| pair(key, it))).collect()
        };
        Probe([hashes(0), hashes(key.unwrap_or(0))])
    }
}

/// The hashes of a query and the bits of each: for entries without a key, and for those with it.
#[derive(Debug, Clone)]
pub struct Probe([Vec<(u64, u64)>; 2]);

#[derive(Debug, Clone, Copy)]
pub struct Entry<'a> {
    /// Unix time at which the contact arrived.
    pub arrived_at_ms: i64,
    pub contact_id: &'a [u8],
    pub recording: u32,
    pub bytes: &'a [u8],
}

/// The entry of a transcript, given each speaker's lines. Without `key`, the entry cannot be tested for words.
pub fn entry(
    arrived_at_ms: i64,
    contact_id: &str,
    recording: u32,
    key: Option<u64>,
    speakers: &[Vec<&str>],
) -> Vec<u8> {
    let mut hashes = Vec::new();
    for lines in speakers {
        let said: Vec<String> = lines.iter().flat_map(|it| words(it)).collect();
        let key = key.unwrap_or(0);
        hashes.extend(said.iter().flat_map(|it| prefixes(it)).map(|it| (hash(key, &[it]), WORD_BIT_COUNT)));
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
    let len = (HEAD_LEN + contact_id.len() + filter.len()) as u32;
    let flags = [u8::from(key.is_some()), contact_id.len() as u8];
    let parts: [&[u8]; 6] = [
        &len.to_le_bytes(),
        &arrived_at_ms.to_le_bytes(),
        &recording.to_le_bytes(),
        &flags,
        contact_id.as_bytes(),
        &filter,
    ];
    parts.concat()
}

/// Passes each whole entry at the start of `bytes` to `each`; with a probe, only the candidates. Returns the length of all of them.
pub fn scan(bytes: &[u8], probe: Option<&Probe>, each: &mut dyn FnMut(Entry<'_>)) -> usize {
    let mut read_len = 0;
    while let Some((entry, keyed, filter)) = first_entry(&bytes[read_len..]) {
        let set = |(hash, count): &(u64, u64)| {
            bits(*hash, *count, filter.len()).all(|bit| filter[bit / 8] & (1 << (bit % 8)) != 0)
        };
        if probe.is_none_or(|it| it.0[usize::from(keyed)].iter().all(set)) {
            each(entry);
        }
        read_len += entry.bytes.len();
    }
    read_len
}

fn first_entry(bytes: &[u8]) -> Option<(Entry<'_>, bool, &[u8])> {
    let bytes = bytes.get(..u32::from_le_bytes(*bytes.first_chunk()?) as usize)?;
    let (arrived_at_ms, rest) = bytes.get(4..)?.split_first_chunk()?;
    let (recording, rest) = rest.split_first_chunk()?;
    let ([keyed, id_len], rest) = rest.split_first_chunk::<2>()?;
    let (contact_id, filter) = rest.split_at_checked(usize::from(*id_len))?;
    let (arrived_at_ms, recording) = (i64::from_le_bytes(*arrived_at_ms), u32::from_le_bytes(*recording));
    (!filter.is_empty()).then_some((
        Entry { arrived_at_ms, contact_id, recording, bytes },
        *keyed != 0,
        filter,
    ))
}

/// A word's keys in the index, shortest first. A short word is its own key.
fn prefixes(word: &str) -> impl Iterator<Item = &str> {
    let letter_count = word.chars().count();
    let lens = PREFIX_LENS.into_iter().filter(move |len| *len == PREFIX_LENS[0] || *len <= letter_count);
    lens.map(|len| &word[..word.char_indices().nth(len).map_or(word.len(), |(at, _)| at)])
}

fn pair(key: u64, words: &[String]) -> (u64, u64) {
    let short = |index: usize| prefixes(&words[index]).next().unwrap_or_default();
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
