//! The words, stems and stop words of each language.

use std::collections::BTreeSet;

use rust_stemmers::{Algorithm, Stemmer};

const QUERY_CHARS_MAX: usize = 2_000;
/// A query of more words is a customer's message. Its words are complete, so they are no prefixes.
const TYPED_WORD_COUNT_MAX: usize = 8;
const PREFIX_CHARS_MIN: usize = 4;
/// A longer word is encoded data, and is not indexed.
const WORD_BYTES_MAX: usize = 128;

const STOP_WORDS_EN: &str = "a about am an and any are as at be been but by can cant could dear did do does \
    dont for from had has have he hello her hi his how i if im in into is it its me my no not of on or our \
    please she should so than thank thanks that the their them then there these they this to us was we were \
    what when where which who why will with would you your";
const STOP_WORDS_DE: &str = "aber als am an auch auf aus bei bin bitte da danke das dass dem den der des die du \
    ein eine einem einen einer eines er es fuer für habe haben hallo hat ich ihr ihre im in ist kann man mein \
    meine meinem meinen meiner mich mir mit nach nicht noch oder sich sie sind so um und uns vom von wann war \
    warum was welche wenn wer werden wie wir wird wo wurde zu zum zur";
const STOP_WORDS_RU: &str = "а бы был была были было в вам вас ваш во вы где да для до его ее если есть же за \
    здравствуйте и из или их к как какие какой когда кто ли меня мне мной могу мое можно мои мой мою моя мы на \
    нас не нет но о об он она они от по пожалуйста почему при с со спасибо так то у уже что чтобы это этот я";
const STOP_WORDS: [(&str, &str); 3] = [("en", STOP_WORDS_EN), ("de", STOP_WORDS_DE), ("ru", STOP_WORDS_RU)];

/// A primary language: `pt` for `pt-br`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Language(String);

impl Language {
    pub fn of(tag: &str) -> Self {
        Self(tag.split('-').next().unwrap_or_default().to_ascii_lowercase())
    }

    /// One spelling of a word. German `ü` and `ue` are `u`, except in `neue`, `Dauer` and `Quelle`.
    pub fn fold(&self, word: &str) -> String {
        match self.0.as_str() {
            "de" => {}
            // Their alphabets count such letters as letters of their own.
            "da" | "fi" | "hu" | "nb" | "nn" | "no" | "sv" | "tr" => return word.to_owned(),
            _ => return word.chars().map(without_accent).collect(),
        }
        let word = word.replace('ß', "ss").replace("ae", "ä").replace("oe", "ö").replace("ue", "ü");
        let word = word.replace("eü", "eue").replace("aü", "aue").replace("äü", "äue").replace("qü", "que");
        word.replace('ä', "a").replace('ö', "o").replace('ü', "u")
    }

    /// The Snowball stem of a folded word, or the word itself in a language without a stemmer.
    pub fn stem(&self, word: &str) -> String {
        use Algorithm::*;
        #[rustfmt::skip]
        let algorithm = match self.0.as_str() {
            "ar" => Arabic, "da" => Danish, "de" => German, "el" => Greek, "en" => English, "es" => Spanish,
            "fi" => Finnish, "fr" => French, "hu" => Hungarian, "it" => Italian, "nl" => Dutch,
            "nb" | "nn" | "no" => Norwegian, "pt" => Portuguese, "ro" => Romanian, "ru" => Russian,
            "sv" => Swedish, "ta" => Tamil, "tr" => Turkish,
            _ => return word.to_owned(),
        };
        Stemmer::create(algorithm).stem(word).into_owned()
    }

    pub fn stops(&self, word: &str) -> bool {
        STOP_WORDS.iter().any(|(tag, list)| *tag == self.0 && list.split(' ').any(|it| it == word))
    }
}

fn without_accent(letter: char) -> char {
    const FORMS: &str = "aàáâãäăą cçćč dď eèéêëęě iìíîï lł nñńň oòóôõö rř sśšș tťț uùúûüů yý zźżž";
    let forms = (!letter.is_ascii()).then(|| FORMS.split(' ').find(|it| it.contains(letter))).flatten();
    forms.and_then(|it| it.chars().next()).unwrap_or(letter)
}

pub fn stop_word_in_any_language(word: &str) -> bool {
    STOP_WORDS.iter().any(|(_, list)| list.split(' ').any(|it| it == word))
}

pub struct Query {
    pub words: BTreeSet<String>,
    pub only_stop_words: bool,
}

impl Query {
    pub fn of(text: &str) -> Self {
        let words = BTreeSet::from_iter(words(&text.chars().take(QUERY_CHARS_MAX).collect::<String>()));
        Self { only_stop_words: words.iter().all(|it| stop_word_in_any_language(it)), words }
    }

    pub fn ignores(&self, language: &Language, word: &str) -> bool {
        !self.only_stop_words && language.stops(word)
    }

    pub fn may_be_prefix(&self, word: &str) -> bool {
        self.words.len() <= TYPED_WORD_COUNT_MAX && word.chars().count() >= PREFIX_CHARS_MIN
    }
}

/// The words of a text. Thai, Japanese and Chinese have no spaces, so they give pairs of characters.
pub fn words(text: &str) -> Vec<String> {
    // An apostrophe before three letters joins two words (`l'article`), unlike that of `we'll`.
    let mut spaced = String::new();
    for part in text.split(['\'', '’']) {
        let elided = part.chars().take(3).take_while(|it| it.is_alphabetic()).count() == 3;
        spaced.extend([if elided { " " } else { "" }, part]);
    }
    let unspaced = |it: &char| matches!(it, '\u{e00}'..='\u{e7f}' | '\u{3040}'..='\u{9fff}');
    let mut words = Vec::new();
    // A soft hyphen or a combining accent would split its word. The lower case of `İ` has one.
    let spaced = spaced.replace('İ', "i").replace(|it| matches!(it, '\u{ad}' | '\u{300}'..='\u{36f}'), "");
    // `Wi-Fi` is also `wifi`.
    let compounds = spaced
        .split(|it: char| it != '-' && !it.is_alphanumeric())
        .filter(|it| it.trim_matches('-').contains('-'));
    let joined = Vec::from_iter(compounds.map(|it| it.replace('-', ""))).join(" ");
    for word in trunkline_search::words(&format!("{spaced} {joined}")) {
        for run in Vec::from_iter(word.chars()).chunk_by(|a, b| unspaced(a) == unspaced(b)) {
            let length = if unspaced(&run[0]) { run.len().min(2) } else { run.len() };
            words.extend(run.windows(length).map(String::from_iter).filter(|it| it.len() <= WORD_BYTES_MAX));
        }
    }
    words
}
