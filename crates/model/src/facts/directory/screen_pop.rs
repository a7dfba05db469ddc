//! Screen pop: the URL of a CRM page that opens when an agent answers, filled with the values of the contact.

/// The longest template, in bytes.
const LEN_MAX: usize = 2_000;

/// A URL template such as `https://crm.example/find?phone={caller}`. No value can change its scheme or host.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScreenPop<'a> {
    /// Each variable, with the text before it.
    parts: Vec<(&'a str, ScreenPopVariable<'a>)>,
    tail: &'a str,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScreenPopVariable<'a> {
    /// The customer's number, E.164.
    Caller,
    /// The customer's number without its `+`.
    CallerDigits,
    Dialled,
    ContactId,
    QueueId,
    AgentId,
    /// The contact's id in the system that opened it.
    Reference,
    /// The digits that the caller entered at the IVR step of this name, or else the step's outcome.
    Step(&'a str),
}

const NAMES: [(&str, ScreenPopVariable<'static>); 7] = [
    ("caller", ScreenPopVariable::Caller),
    ("caller_digits", ScreenPopVariable::CallerDigits),
    ("dialled", ScreenPopVariable::Dialled),
    ("contact_id", ScreenPopVariable::ContactId),
    ("queue_id", ScreenPopVariable::QueueId),
    ("agent_id", ScreenPopVariable::AgentId),
    ("reference", ScreenPopVariable::Reference),
];

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ScreenPopError {
    #[error("a screen pop has at most {LEN_MAX} bytes")]
    TooLong,
    /// The scheme or the host is missing, or not fixed.
    #[error("a screen pop begins with https:// or http://, a host without variables, and a slash")]
    Origin,
    #[error("a brace is not closed, or was not opened")]
    Brace,
    #[error("`{0}` is no variable: expected {names} or step.NAME", names = NAMES.map(|it| it.0).join(", "))]
    Variable(String),
}

impl<'a> ScreenPop<'a> {
    /// Reads a template.
    pub fn parse(template: &'a str) -> Result<Self, ScreenPopError> {
        if template.len() > LEN_MAX {
            return Err(ScreenPopError::TooLong);
        }
        let after_scheme = template.strip_prefix("https://").or_else(|| template.strip_prefix("http://"));
        let host = after_scheme.and_then(|it| it.split(['/', '?', '#']).next()).unwrap_or_default();
        if host.is_empty() || !host.chars().all(|c| c.is_alphanumeric() || "-_.:[]".contains(c)) {
            return Err(ScreenPopError::Origin);
        }
        let (mut parts, mut rest) = (Vec::new(), template);
        while let Some((before, opened)) = rest.split_once('{') {
            let (name, after) = opened.split_once('}').ok_or(ScreenPopError::Brace)?;
            if before.contains('}') || name.contains('{') {
                return Err(ScreenPopError::Brace);
            }
            let step = name.strip_prefix("step.").filter(|it| !it.is_empty()).map(ScreenPopVariable::Step);
            let variable = step.or_else(|| NAMES.iter().find(|it| it.0 == name).map(|it| it.1));
            parts.push((before, variable.ok_or_else(|| ScreenPopError::Variable(name.to_owned()))?));
            rest = after;
        }
        if rest.contains('}') { Err(ScreenPopError::Brace) } else { Ok(Self { parts, tail: rest }) }
    }

    pub fn variables(&self) -> impl Iterator<Item = ScreenPopVariable<'a>> {
        self.parts.iter().map(|(_, variable)| *variable)
    }

    /// The URL, with percent-encoded values. `None` when a value is empty, such as a withheld number.
    pub fn fill(&self, value_of: impl Fn(ScreenPopVariable<'a>) -> String) -> Option<String> {
        let mut url = String::new();
        for (before, variable) in &self.parts {
            let value = value_of(*variable);
            // Browsers resolve `.` and `..` in a path, encoded or not.
            if value.bytes().all(|byte| byte == b'.') {
                return None;
            }
            url.push_str(before);
            for byte in value.bytes() {
                match byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
                    true => url.push(char::from(byte)),
                    false => url.push_str(&format!("%{byte:02X}")),
                }
            }
        }
        Some(url + self.tail)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_encoded_and_an_empty_one_opens_nothing() {
        let pop = ScreenPop::parse("https://crm.example/c/{step.order}?phone={caller}#top").unwrap();
        for (caller, order, url) in [
            ("+4930123", "47", Some("https://crm.example/c/47?phone=%2B4930123#top")),
            ("+7", "a/b&я #", Some("https://crm.example/c/a%2Fb%26%D1%8F%20%23?phone=%2B7#top")),
            ("", "47", None),
            ("+7", "..", None),
        ] {
            let value = |it| if it == ScreenPopVariable::Step("order") { order } else { caller }.to_owned();
            assert_eq!(pop.fill(value).as_deref(), url);
        }
    }

    #[test]
    fn no_variable_can_choose_the_scheme_or_the_host() {
        for (template, error) in [
            ("{reference}", ScreenPopError::Origin),
            ("javascript:open({caller})", ScreenPopError::Origin),
            ("https://crm.example{reference}/", ScreenPopError::Origin),
            ("https://{reference}.example/", ScreenPopError::Origin),
            ("https://me@crm.example/", ScreenPopError::Origin),
            ("https:///{reference}", ScreenPopError::Origin),
            ("https://crm.example/{caller", ScreenPopError::Brace),
            ("https://crm.example/caller}", ScreenPopError::Brace),
            ("https://crm.example/{phone}", ScreenPopError::Variable("phone".to_owned())),
        ] {
            assert_eq!(ScreenPop::parse(template), Err(error), "{template}");
        }
    }
}
