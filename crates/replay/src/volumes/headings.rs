//! What the columns of an interval report mean, by their headings.

use jiff::tz::TimeZone;
use trunkline_model::facts::workforce::IntervalImportKind;
use trunkline_tables::duration::{Unit, split_unit, unit};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Meaning {
    Date,
    Start,
    /// Read only in a table without starts.
    End,
    /// The length of the interval.
    Interval,
    TimeZone,
    Queue,
    Channel,
    Offered,
    Handled,
    Abandoned,
    HandleTime,
    Talk,
    Hold,
    WrapUp,
}

/// What a duration is of its interval's contacts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Basis {
    Average,
    Total,
}

/// The product that wrote a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    Iex,
    Genesys,
    AmazonConnect,
}

/// Each meaning with its name, and the stems of its headings, the preferred one first. `*` is a heading that only says
/// what is counted, as `Calls` does.
const MEANINGS: [(Meaning, &str, &str); 14] = [
    (Meaning::Date, "date", "date day startdate datum tag дата день"),
    (
        Meaning::Start,
        "start",
        "intervalstart intervalstartdate intervalstarttime startinterval periodstart starttime start timestamp datetime time \
         period interval timeinterval halfhour hour hourday uhrzeit zeit intervall время интервал начало период час",
    ),
    (Meaning::End, "end", "intervalend intervalendtime endinterval periodend endtime end ende конец"),
    (Meaning::Interval, "interval", "intervalduration intervallength"),
    (Meaning::TimeZone, "time_zone", "tz timezone zeitzone"),
    (
        Meaning::Queue,
        "queue",
        "queuename queue ctname skillname skill splitskill split campaign warteschlange очередь queueid ctid",
    ),
    (Meaning::Channel, "channel", "channeltype mediatype channel kanal канал"),
    (
        Meaning::Offered,
        "offered",
        "offered offer nco received queued incomingvolume incoming inbound presented entered arrivals volume angeboten eingehend \
         eingehende поступило поступившие *",
    ),
    (
        Meaning::Handled,
        "handled",
        "handled handle nch answered answer acd angenommen angenommene обработано принято принятые отвечено",
    ),
    (Meaning::Abandoned, "abandoned", "abandoned abandon aban потеряно потерянные"),
    (Meaning::HandleTime, "handle_time", "aht handletime handlingtime bearbeitungszeit времяобработки"),
    (
        Meaning::Talk,
        "talk",
        "talktime talk att acdtime agentinteractiontime gesprächszeit gesprächsdauer времяразговора",
    ),
    (Meaning::Hold, "hold", "holdtime hold customerholdtime haltezeit времяудержания"),
    (
        Meaning::WrapUp,
        "wrap_up",
        "acw acwtime wrapup wrapuptime wrap wraptime afterwork afterworktime nachbearbeitung nachbearbeitungszeit постобработка",
    ),
];

const AVERAGE: &str = "avg average mean ø mittlere durchschnittliche среднее средняя ср";
const TOTAL: &str = "total sum gesamt summe всего суммарное общее";
const ACTUAL: &str = "act actual actuals ist факт";
const FORECAST: &str = "fcst forecast forecasted expected prognose прогноз план";
const COUNTED: &str = "calls call contacts contact interactions count anrufe anzahl звонки звонков вызовы вызовов обращения обращений";
const FILLERS: &str = "number no of in количество";
/// The stems of columns that only a table of single calls has.
const OF_CALLS: [&str; 7] =
    ["id", "uniqueid", "linkedid", "conversationid", "interactionid", "callerid", "ani"];

/// What a heading says.
#[derive(Debug, Clone, Default)]
pub(super) struct Heading {
    pub text: String,
    /// Its words in lower case, without those that the other fields stand for.
    stem: String,
    counted: bool,
    source: Option<IntervalImportKind>,
    pub basis: Option<Basis>,
    pub unit: Option<Unit>,
}

impl Meaning {
    pub const DURATIONS: [Self; 4] = [Self::HandleTime, Self::Talk, Self::Hold, Self::WrapUp];
    pub const COUNTS: [Self; 3] = [Self::Offered, Self::Handled, Self::Abandoned];

    pub fn names() -> impl Iterator<Item = (&'static str, Self)> {
        MEANINGS.into_iter().map(|(meaning, name, _)| (name, meaning))
    }

    pub fn as_str(self) -> &'static str {
        MEANINGS[self as usize].1
    }
}

impl Basis {
    pub const NAMES: [(&str, Self); 2] = [("average", Self::Average), ("total", Self::Total)];
}

impl Layout {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Iex => "iex",
            Self::Genesys => "genesys",
            Self::AmazonConnect => "amazon_connect",
        }
    }

    pub(super) fn of(headings: &[Heading]) -> Option<Self> {
        let has = |stem: &str| headings.iter().any(|it| it.stem == stem);
        if has("period") && (has("ctid") || has("ctname") || has("tz")) {
            Some(Self::Iex)
        } else if has("mediatype") && (has("intervalstartdate") || has("intervalstart")) {
            Some(Self::Genesys)
        } else {
            (has("incomingvolume") || has("startinterval")).then_some(Self::AmazonConnect)
        }
    }
}

impl Heading {
    pub fn new(text: &str) -> Self {
        let text = text.strip_prefix("#fields:").unwrap_or(text).trim();
        let mut heading = Self { text: text.to_owned(), unit: split_unit(text).1, ..Self::default() };
        let among = |list: &str, word: &str| list.split(' ').any(|it| it == word);
        // What stands in brackets is a unit, unless it is one of the words below.
        let (name, remark) = text.split_once(['(', '[']).unwrap_or((text, ""));
        let words = words(name)
            .into_iter()
            .map(|it| (it, true))
            .chain(words(remark).into_iter().map(|it| (it, false)));
        for (word, named) in words {
            match word.as_str() {
                it if among(AVERAGE, it) => heading.basis = Some(Basis::Average),
                it if among(TOTAL, it) => heading.basis = Some(Basis::Total),
                it if among(ACTUAL, it) => heading.source = Some(IntervalImportKind::History),
                it if among(FORECAST, it) => heading.source = Some(IntervalImportKind::ClientForecast),
                it if among(COUNTED, it) => heading.counted = true,
                "utc" | "gmt" => heading.unit = Some(Unit::Utc),
                "сек" | "с" => heading.unit = Some(Unit::Millis(1_000)),
                "мин" => heading.unit = Some(Unit::Millis(60_000)),
                it if !named || among(FILLERS, it) || (heading.unit.is_some() && unit(it).is_some()) => {}
                it => heading.stem.push_str(it),
            }
        }
        if text.contains('%') {
            heading.stem.push('%');
        }
        match heading.stem.as_str() {
            "" if heading.counted || heading.source.is_some() => heading.stem.push('*'),
            "aht" | "att" => heading.basis = Some(Basis::Average),
            // Genesys calls the count `Handle`, and the time `Avg Handle`.
            "handle" if heading.basis.is_some() || heading.unit.is_some() => heading.stem.push_str("time"),
            _ => {}
        }
        heading
    }

    pub fn is_known(&self) -> bool {
        MEANINGS.iter().any(|(_, _, stems)| self.rank(stems).is_some())
    }

    /// Whether it names a part of a queue, as Genesys does.
    pub fn is_part_of_queue(&self) -> bool {
        ["skillset", "language"].contains(&self.stem.as_str())
    }

    /// The zone in `Time (EST)`.
    pub fn zone(&self) -> Option<&str> {
        let remark = self.text.split_once(['(', '['])?.1.trim_end_matches([')', ']']);
        let abbreviated = (2..=4).contains(&remark.len())
            && remark.bytes().all(|it| it.is_ascii_uppercase())
            && remark.ends_with(['T', 'K']);
        (abbreviated || (remark.len() > 10 && TimeZone::get(remark).is_ok())).then_some(remark)
    }

    pub fn is_of_calls(&self) -> bool {
        OF_CALLS.contains(&self.stem.as_str()) && (self.stem != "id" || self.counted)
    }

    fn rank(&self, stems: &str) -> Option<usize> {
        stems.split(' ').position(|it| it == self.stem)
    }
}

/// The meaning of each column. Of a table with actual and forecast figures, those of `kind` are read.
pub(super) fn recognize(headings: &[Heading], kind: IntervalImportKind) -> Vec<Option<Meaning>> {
    let mut meanings = vec![None; headings.len()];
    for (meaning, _, stems) in MEANINGS {
        let is_part = [Meaning::Talk, Meaning::Hold, Meaning::WrapUp].contains(&meaning);
        let has = |meaning| meanings.contains(&Some(meaning));
        if (is_part && has(Meaning::HandleTime)) || (meaning == Meaning::End && has(Meaning::Start)) {
            continue;
        }
        let figure = meaning >= Meaning::Offered;
        let fitting =
            headings.iter().enumerate().filter(|(_, it)| !figure || it.source.is_none_or(|it| it == kind));
        let ranked = fitting.filter_map(|(place, it)| {
            Some(((figure && it.source.is_none(), it.rank(stems)?, it.basis != Some(Basis::Average)), place))
        });
        if let Some((_, place)) = ranked.min() {
            meanings[place] = Some(meaning);
        }
    }
    meanings
}

/// The words of `Calls Offered`, `calls_offered` or `actContactsReceived`, in lower case.
fn words(text: &str) -> Vec<String> {
    let (mut spaced, mut after_lower) = (String::new(), false);
    for letter in text.chars() {
        if after_lower && letter.is_uppercase() {
            spaced.push(' ');
        }
        spaced.extend(letter.to_lowercase());
        after_lower = letter.is_lowercase();
    }
    spaced.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).map(str::to_owned).collect()
}
