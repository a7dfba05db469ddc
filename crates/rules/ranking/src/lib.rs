//! Ranks articles for a query, by BM25 (Robertson and Zaragoza, 2009) with Snowball stems.

mod terms;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::terms::{Language, Query, stop_word_in_any_language, words};

/// The usual parameters of BM25: how fast repetitions saturate, and how much length counts.
const K1: f64 = 1.2;
const B: f64 = 0.75;
/// A word in the title or the keywords counts as this many in the text.
const TITLE_WEIGHT: u16 = 4;
const EXCERPT_CHARS_MAX: usize = 200;

#[derive(Debug, Clone, Copy)]
pub struct Document<'a> {
    /// A lower-case BCP 47 tag: `en`, `pt-br`.
    pub language: &'a str,
    pub title: &'a str,
    pub keywords: &'a str,
    pub text: &'a str,
}

/// An inverted index. Its results depend only on the documents that it holds, not on their history.
#[derive(Debug, Default)]
pub struct RankedIndex {
    numbers: BTreeMap<String, u32>,
    entries: BTreeMap<u32, Entry>,
    vocabularies: BTreeMap<Language, Vocabulary>,
}

#[derive(Debug)]
struct Entry {
    id: String,
    language: Language,
    length: u16,
    words: Box<[InternedTerm]>,
}

/// An interned word. The pointer is half the size of an `Arc<str>`.
type InternedTerm = Arc<String>;

/// The words of one language. They are kept whole, because a prefix can be longer than the stem.
#[derive(Debug, Default)]
struct Vocabulary {
    /// Each list is sorted by document number.
    postings: BTreeMap<InternedTerm, Vec<Posting>>,
    stems: BTreeMap<String, Vec<InternedTerm>>,
    document_count: u32,
    length_sum: u64,
}

#[derive(Debug)]
struct Posting {
    number: u32,
    frequency: u16,
    length: u16,
}

impl RankedIndex {
    /// Adds a document, or replaces the one with this id.
    pub fn insert(&mut self, id: &str, document: &Document<'_>) {
        self.remove(id);
        let Document { title, keywords, text, .. } = *document;
        let language = Language::of(document.language);
        let (mut frequencies, mut length) = (BTreeMap::<String, u16>::new(), 0_u16);
        for (field, weight) in [(title, TITLE_WEIGHT), (keywords, TITLE_WEIGHT), (text, 1)] {
            for word in words(field) {
                let frequency = frequencies.entry(language.fold(&word)).or_default();
                (*frequency, length) = (frequency.saturating_add(weight), length.saturating_add(1));
            }
        }
        let number = self.entries.last_key_value().map_or(0, |(last, _)| last + 1);
        let vocabulary = self.vocabularies.entry(language.clone()).or_default();
        vocabulary.document_count += 1;
        vocabulary.length_sum += u64::from(length);
        let post = |(word, frequency)| {
            let entry = vocabulary.postings.entry(Arc::new(word));
            let word = entry.key().clone();
            let postings = entry.or_insert_with(|| {
                vocabulary.stems.entry(language.stem(&word)).or_default().push(word.clone());
                Vec::with_capacity(1)
            });
            postings.push(Posting { number, frequency, length });
            word
        };
        let words = frequencies.into_iter().map(post).collect();
        self.numbers.insert(id.to_owned(), number);
        self.entries.insert(number, Entry { id: id.to_owned(), language, length, words });
    }

    pub fn remove(&mut self, id: &str) {
        let Some(number) = self.numbers.remove(id) else { return };
        let entry = self.entries.remove(&number).expect("a number has its entry");
        let vocabulary = self.vocabularies.get_mut(&entry.language).expect("insert adds the language");
        vocabulary.document_count -= 1;
        vocabulary.length_sum -= u64::from(entry.length);
        for word in entry.words {
            let postings = vocabulary.postings.get_mut(&word).expect("insert posts every word");
            postings.remove(postings.partition_point(|it| it.number < number));
            if postings.is_empty() {
                vocabulary.postings.remove(&word);
                let stem = entry.language.stem(&word);
                let mut forms = vocabulary.stems.remove(&stem).unwrap_or_default();
                forms.retain(|it| *it != word);
                vocabulary.stems.extend((!forms.is_empty()).then_some((stem, forms)));
            }
        }
        if vocabulary.document_count == 0 {
            self.vocabularies.remove(&entry.language);
        }
    }

    /// The ids of the best documents, best first; equal scores are ordered by id. `language` limits the result to
    /// that primary language. Stop words alone make no hit, unless the query has no other words.
    pub fn search(&self, query: &str, language: Option<&str>, count_max: usize) -> Vec<String> {
        let (query, wanted) = (Query::of(query), language.map(Language::of));
        let mut searched = Vec::from_iter(&self.vocabularies);
        searched.retain(|(language, _)| wanted.as_ref().is_none_or(|it| it == *language));
        // The statistics span all searched languages, so that their scores are comparable.
        let count: f64 = searched.iter().map(|(_, it)| f64::from(it.document_count)).sum();
        let length_mean = searched.iter().map(|(_, it)| it.length_sum as f64).sum::<f64>() / count;
        let (mut scores, mut seen) = (BTreeMap::<u32, (f64, bool)>::new(), BTreeSet::new());
        for word in &query.words {
            let decisive = query.only_stop_words || !stop_word_in_any_language(word);
            let postings = |prefix| -> Vec<_> {
                searched
                    .iter()
                    .flat_map(|(language, it)| it.matches(language, &query, word, prefix))
                    .collect()
            };
            let mut matches = postings(false);
            if matches.is_empty() && decisive && query.may_be_prefix(word) {
                matches = postings(true);
            }
            // Two forms of one word count once.
            if !seen.insert((decisive, Vec::from_iter(matches.iter().map(|it| it.0)))) {
                continue;
            }
            let mut frequencies = BTreeMap::new();
            for it in matches.iter().flat_map(|it| it.1) {
                frequencies.entry(it.number).or_insert((0.0, it.length)).0 += f64::from(it.frequency);
            }
            let found = frequencies.len() as f64;
            let idf = (1.0 + (count - found + 0.5) / (found + 0.5)).ln();
            for (number, (frequency, length)) in frequencies {
                let (score, hit) = scores.entry(number).or_default();
                *score +=
                    idf * frequency / (frequency + K1 * (1.0 - B + B * f64::from(length) / length_mean));
                *hit |= decisive;
            }
        }
        let hits = scores.into_iter().filter(|(_, (_, hit))| *hit);
        let mut hits = Vec::from_iter(hits.map(|(number, (score, _))| (score, &self.entries[&number].id)));
        hits.sort_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(b.1)));
        hits.into_iter().take(count_max).map(|(_, id)| id.clone()).collect()
    }
}

impl Vocabulary {
    /// The words that share the stem of `word`, or that begin with it.
    fn matches(
        &self,
        language: &Language,
        query: &Query,
        word: &str,
        prefix: bool,
    ) -> Vec<(&InternedTerm, &Vec<Posting>)> {
        let folded = language.fold(word);
        let mut matches: Vec<_> = if prefix {
            self.postings.range::<String, _>(&folded..).take_while(|it| it.0.starts_with(&folded)).collect()
        } else {
            let forms = self.stems.get(&language.stem(&folded)).into_iter().flatten();
            forms.filter_map(|it| self.postings.get_key_value(it)).collect()
        };
        // A stem can also be that of a stop word: `Ware` must not find `war`.
        matches.retain(|it| !query.ignores(language, word) && !query.ignores(language, it.0));
        matches
    }
}

/// The passage of `text` with most of the query's words, or else its beginning: at most 200 characters of whole
/// words, with `…` where it is cut.
pub fn excerpt(text: &str, language: &str, query: &str) -> String {
    let (language, query) = (Language::of(language), Query::of(query));
    let wanted = query.words.iter().filter(|it| !query.ignores(&language, it)).map(|it| language.fold(it));
    let wanted: BTreeMap<_, _> = wanted.map(|it| (language.stem(&it), it)).collect();
    // One bit stands for each word of the query. Those of a long message share bits.
    let bits = |word: &String| {
        let word = language.fold(word);
        let stem = language.stem(&word);
        let found =
            |it: (&String, &String)| *it.0 == stem || word.starts_with(it.1) && query.may_be_prefix(it.1);
        let at = wanted.iter().position(found).filter(|_| !query.ignores(&language, &word));
        at.map_or(0, |at| 1_u128 << (at % 128))
    };
    let (text, mut run) = (Vec::from_iter(text.split_whitespace()).join(" "), 0);
    // Text without spaces is cut every 50 characters.
    let pieces = Vec::from_iter(text.split_inclusive(|it| {
        run = if it == ' ' { 0 } else { (run + 1) % 50 };
        run == 0
    }));
    let measure =
        |piece: &&str| (piece.chars().count(), words(piece).iter().fold(0, |all, it| all | bits(it)));
    let measures = Vec::from_iter(pieces.iter().map(measure));
    let window = |start: usize| {
        let (mut end, mut length, mut found) = (start, 0, 0);
        while let Some(next) = measures.get(end).filter(|it| length + it.0 <= EXCERPT_CHARS_MAX) {
            (end, length, found) = (end + 1, length + next.0, found | next.1);
        }
        (end, found.count_ones())
    };
    let counts = Vec::from_iter((0..pieces.len()).map(|start| window(start).1));
    let max = counts.iter().max();
    let first = counts.iter().position(|it| Some(it) == max).unwrap_or(0);
    // The first best window ends with a match. A later one also shows what follows the match.
    let slack =
        counts[first..].iter().take(window(first).0 - first).take_while(|it| Some(*it) == max).count();
    let start = if first == 0 { 0 } else { first + slack / 2 };
    let end = window(start).0;
    let mark = |cut| if cut { "…" } else { "" };
    [mark(start > 0), pieces[start..end].concat().trim(), mark(end < pieces.len())].concat()
}
