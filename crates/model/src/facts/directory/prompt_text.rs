//! The text of a prompt, with placeholders for the values of a lead or a CRM lookup: `Your {balance:EUR} are due on {due}`.

use crate::vocabulary::Currency;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptText<'a>(pub Vec<TextPart<'a>>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextPart<'a> {
    Literal(&'a str),
    Placeholder(Placeholder<'a>),
}

/// `{name}` or `{name:format}`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Placeholder<'a> {
    pub name: &'a str,
    pub format: ValueFormat,
}

/// How a value is read aloud.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueFormat {
    /// By what the value looks like.
    Auto,
    Text,
    Date,
    /// A date such as `03/04/2027`, with the day first.
    DayFirstDate,
    MonthFirstDate,
    Time,
    Number,
    /// Character by character.
    Spell,
    /// Money, in this currency unless the value names another.
    Amount(Currency),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PromptTextError {
    #[error("a prompt's text has at most 1,000 characters")]
    TooLong,
    #[error("the text has nothing to say")]
    Empty,
    #[error("the text has a control character")]
    Control,
    #[error("SSML is not read, and its tags would be spoken: write plain text")]
    Markup,
    #[error("a placeholder of a prompt has single braces, as {{name}}")]
    DoubleBraces,
    #[error("the brace at character {0} has no partner")]
    Brace(usize),
    #[error("the placeholder at character {0} has no name")]
    NoName(usize),
    #[error(
        "`{0}` is no format: expected date, dmy, mdy, time, number, spell, text, or a currency such as EUR"
    )]
    Format(String),
}

impl<'a> PromptText<'a> {
    /// About a minute of speech.
    pub const CHAR_COUNT_MAX: usize = 1_000;

    /// # Errors
    /// When the text is empty or too long, or a placeholder is malformed.
    pub fn parse(text: &'a str) -> Result<Self, PromptTextError> {
        if text.chars().nth(Self::CHAR_COUNT_MAX).is_some() {
            return Err(PromptTextError::TooLong);
        }
        if text.contains(|it: char| it.is_control() && !it.is_whitespace()) {
            return Err(PromptTextError::Control);
        }
        let is_tag =
            |it: &str| it.starts_with(|it: char| it.is_ascii_alphabetic() || it == '/') && it.contains('>');
        if text.split('<').skip(1).any(is_tag) {
            return Err(PromptTextError::Markup);
        }
        if text.contains("{{") {
            return Err(PromptTextError::DoubleBraces);
        }
        let (mut parts, mut rest) = (Vec::new(), text);
        while let Some(at) = rest.find(['{', '}']) {
            let place = text[..text.len() - rest.len() + at].chars().count() + 1;
            let closed = rest[at..].strip_prefix('{').and_then(|it| it.split_once('}'));
            let (inner, after) =
                closed.filter(|it| !it.0.contains('{')).ok_or(PromptTextError::Brace(place))?;
            let (name, format) = match inner.rsplit_once(':') {
                Some((name, format)) => (name.trim(), ValueFormat::parse(format.trim())?),
                None => (inner.trim(), ValueFormat::Auto),
            };
            if name.is_empty() {
                return Err(PromptTextError::NoName(place));
            }
            parts.extend([
                TextPart::Literal(&rest[..at]),
                TextPart::Placeholder(Placeholder { name, format }),
            ]);
            rest = after;
        }
        parts.push(TextPart::Literal(rest));
        if text.contains(char::is_alphanumeric) { Ok(Self(parts)) } else { Err(PromptTextError::Empty) }
    }

    pub fn placeholders(&self) -> impl Iterator<Item = Placeholder<'a>> {
        self.0.iter().filter_map(|part| match part {
            TextPart::Placeholder(it) => Some(*it),
            TextPart::Literal(_) => None,
        })
    }
}

impl Placeholder<'_> {
    /// Whether it names a column or a key. Case does not count, and `_` stands for a space.
    pub fn names(&self, key: &str) -> bool {
        let plain = |it: &str| it.trim().to_lowercase().replace(' ', "_");
        plain(self.name) == plain(key)
    }
}

impl ValueFormat {
    /// Whether a value can be of this format at all. A date or an amount has a digit, unlike `#N/A` or `open`.
    pub fn admits(self, value: &str) -> bool {
        match self {
            Self::Auto | Self::Text | Self::Spell => value.contains(char::is_alphanumeric),
            _ => value.contains(|it: char| it.is_ascii_digit()),
        }
    }

    fn parse(name: &str) -> Result<Self, PromptTextError> {
        Ok(match name.to_ascii_lowercase().as_str() {
            "text" => Self::Text,
            "date" => Self::Date,
            "dmy" => Self::DayFirstDate,
            "mdy" => Self::MonthFirstDate,
            "time" => Self::Time,
            "number" => Self::Number,
            "spell" => Self::Spell,
            _ => Self::Amount(Currency::parse(name).map_err(|_| PromptTextError::Format(name.to_owned()))?),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_have_a_name_and_may_have_a_format() {
        let text = PromptText::parse("Dear { First name }, {sum:EUR} by {Срок: Date}.").unwrap();
        let found: Vec<_> = text.placeholders().map(|it| (it.name, it.format)).collect();
        let euros = ValueFormat::Amount(Currency::parse("EUR").unwrap());
        assert_eq!(found, [("First name", ValueFormat::Auto), ("sum", euros), ("Срок", ValueFormat::Date)]);
        assert!(text.placeholders().zip(["FIRST_NAME", " Sum", "срок"]).all(|(it, key)| it.names(key)));
    }

    #[test]
    fn a_fault_is_named_with_its_place() {
        for (text, fault) in [
            ("Привет, {имя", PromptTextError::Brace(9)),
            ("a {b} c}", PromptTextError::Brace(8)),
            ("{a{name}", PromptTextError::Brace(1)),
            ("{{name}}", PromptTextError::DoubleBraces),
            ("Hi <break time='1s'/>", PromptTextError::Markup),
            ("on {:date}", PromptTextError::NoName(4)),
            ("{due:day}", PromptTextError::Format("day".to_owned())),
            (" … ", PromptTextError::Empty),
            ("a\u{1}b", PromptTextError::Control),
            (&"я".repeat(1_001), PromptTextError::TooLong),
        ] {
            assert_eq!(PromptText::parse(text), Err(fault), "{text}");
        }
        assert!(PromptText::parse(&"я".repeat(1_000)).is_ok());
    }
}
