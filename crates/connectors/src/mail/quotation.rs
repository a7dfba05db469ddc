//! Finds where the new text of a reply ends, and what a forwarded message says about its original.

const FROM: &[&str] =
    &["from", "von", "de", "da", "van", "od", "fra", "från", "от", "від", "kimden", "差出人", "发件人"];
const SUBJECT: &[&str] = &[
    "subject",
    "betreff",
    "objet",
    "sujet",
    "asunto",
    "oggetto",
    "assunto",
    "onderwerp",
    "temat",
    "ämne",
    "emne",
    "тема",
    "konu",
    "件名",
    "主题",
];
const OTHER_LABELS: &[&str] = &[
    "sent",
    "date",
    "to",
    "gesendet",
    "datum",
    "an",
    "envoyé",
    "à",
    "enviado",
    "enviado el",
    "para",
    "inviato",
    "verzonden",
    "aan",
    "отправлено",
    "дата",
    "кому",
];
const ORIGINAL_MARKS: &[&str] = &[
    "original message",
    "reply message",
    "ursprüngliche nachricht",
    "original-nachricht",
    "message d'origine",
    "mensaje original",
    "messaggio originale",
    "mensagem original",
    "oorspronkelijk bericht",
    "исходное сообщение",
];
const FORWARD_MARKS: &[&str] = &[
    "forwarded message",
    "weitergeleitete nachricht",
    "weitergeleiteten nachricht",
    "message transféré",
    "message transmis",
    "message réexpédié",
    "mensaje reenviado",
    "messaggio inoltrato",
    "mensagem encaminhada",
    "doorgestuurd bericht",
    "пересылаемое сообщение",
    "перенаправленное сообщение",
    "пересланное сообщение",
    "переадресованного сообщения",
];
/// The first words of `On Monday, Ann wrote:` in several languages.
const ATTRIBUTION_STARTS: &[&str] =
    &["on", "am", "le", "el", "il", "em", "op", "den", "w", "пн,", "вт,", "ср,", "чт,", "пт,", "сб,", "вс,"];

/// The original of a forwarded message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Forwarded {
    /// Its sender's address, as the forwarding person's text claims it.
    pub from: String,
    /// Its subject; may be empty.
    pub subject: String,
}

/// Splits a text into what is new and the quotation that follows it; together they are the whole text. Answers between quoted
/// lines and forwarded messages count as new.
pub fn split_quotation(text: &str) -> (&str, &str) {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let header = (0..lines.len()).find(|at| begins_original(&lines[*at..]));
    let first = header.into_iter().chain(trailing_quotation(&lines)).min().unwrap_or(lines.len());
    let new_text = text[..lines[..first].iter().map(|it| it.len()).sum::<usize>()].trim_end();
    let forwards = lines.iter().take(first + 2).any(|it| is_mark(it, FORWARD_MARKS));
    if first == lines.len() || forwards || new_text.trim().is_empty() {
        (text, "")
    } else {
        text.split_at(new_text.len())
    }
}

/// The sender and subject that stand below a line such as `Begin forwarded message:`.
pub fn forwarded(text: &str) -> Option<Forwarded> {
    let below = text.lines().skip_while(|it| !is_mark(it, FORWARD_MARKS));
    let headers: Vec<&str> = below.take(12).collect();
    let from = headers.iter().find_map(|it| value_anywhere(it, FROM))?;
    let subject = headers.iter().find_map(|it| value_anywhere(it, SUBJECT)).unwrap_or_default();
    Some(Forwarded { from: super::parse::find_address(from)?, subject: subject.to_owned() })
}

/// Whether a line is a mark such as `--- Original message ---`, rather than a sentence with these words.
fn is_mark(line: &str, marks: &[&str]) -> bool {
    let line = line.trim_start_matches(['>', ' ']).trim();
    let framed = line.starts_with("--") || (line.ends_with(':') && line.len() < 80);
    framed && {
        let lower = crate::files::prefix(line, 120).to_lowercase();
        marks.iter().any(|it| lower.contains(it))
    }
}

fn has_label(line: &str, labels: &[&str]) -> bool {
    let label = line.split_once([':', '：']).map(|(label, _)| label.trim_matches([' ', '*', '\u{a0}']));
    label.is_some_and(|label| label.len() < 24 && labels.contains(&label.to_lowercase().as_str()))
}

/// The text after a label, also in the middle of a line: Yahoo writes all headers without a break between them.
fn value_anywhere<'a>(line: &'a str, labels: &[&str]) -> Option<&'a str> {
    crate::files::prefix(line, 2_000).match_indices(':').find_map(|(at, _)| {
        let before = line[..at].trim_end();
        let label = &before[before.rfind(char::is_uppercase)?..];
        labels.contains(&label.to_lowercase().as_str()).then(|| line[at + 1..].trim())
    })
}

/// Whether the earlier message begins here in Outlook's manner: a mark or a block of headers, and no `>` before its lines.
fn begins_original(lines: &[&str]) -> bool {
    let Some(first) = lines.first().filter(|it| !it.starts_with('>')) else { return false };
    if first.trim_start().starts_with("--") && is_mark(first, ORIGINAL_MARKS) {
        return true;
    }
    let ruled = first.trim().len() > 8 && first.trim().bytes().all(|it| it == b'_' || it == b'-');
    let labelled = |line: &str| [FROM, SUBJECT, OTHER_LABELS].iter().any(|labels| has_label(line, labels));
    let block: Vec<&str> =
        lines.iter().copied().skip(usize::from(ruled)).take(6).take_while(|it| labelled(it)).collect();
    // `From: Rome, To: Oslo, Date: …` is a journey: a mail has a subject or an address.
    let of_mail = block.iter().any(|it| has_label(it, SUBJECT) || it.contains('@'));
    block.len() >= 3 && of_mail && block.iter().any(|it| has_label(it, FROM))
}

/// The first of the `>` lines that end a text, or of the attribution above them. A signature may follow them.
fn trailing_quotation(lines: &[&str]) -> Option<usize> {
    let quoted = |line: &str| line.trim_start_matches(' ').starts_with('>');
    let last = lines.iter().rposition(|it| quoted(it))?;
    if lines[last + 1..].iter().find(|it| !it.trim().is_empty()).is_some_and(|it| it.trim() != "--") {
        return None;
    }
    let above = lines[..last].iter().rposition(|it| !quoted(it) && !it.trim().is_empty())?;
    let begins = |line: &str| {
        let word = line.split_whitespace().next().unwrap_or_default().to_lowercase();
        ATTRIBUTION_STARTS.contains(&word.as_str()) || word.starts_with(|it: char| it.is_ascii_digit())
    };
    let dated = |line: &str| line.bytes().filter(u8::is_ascii_digit).count() >= 4;
    let line = lines[above].trim();
    if !line.ends_with(':') {
        return Some(above + 1);
    }
    let wrapped =
        above > 0 && begins(lines[above - 1]) && dated(lines[above - 1]) && !(begins(line) && dated(line));
    let named = ["wrote:", "schrieb:", "écrit :", "escribió:", "пишет:", "написал:", "написал(а):"];
    let attribution = dated(line) || line.contains('@') || named.iter().any(|it| line.ends_with(it));
    Some(match (wrapped, attribution) {
        (true, _) => above - 1,
        (false, true) => above,
        (false, false) => above + 1,
    })
}
