//! The parameters of a WhatsApp template.
//!
//! Meta counts or names them within each component. A reply gives one list of values, in the order of header, body and buttons.

use trunkline_model::facts::{Inbox, InboxTransport, WhatsAppTemplate};

use crate::rejection::Rejection;
use crate::reply::substitute;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TemplateComponent {
    Header,
    Body,
    /// With its place among all buttons, from 0.
    Button(usize),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TemplateParameter {
    pub component: TemplateComponent,
    /// Empty if it has only a number.
    pub name: String,
}

/// A template as an agent fills it in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TemplateLayout {
    /// Header, body, and the buttons that have a parameter. `{{1}}` is the first of `parameters`.
    pub text: String,
    pub parameters: Vec<TemplateParameter>,
}

impl TemplateLayout {
    pub fn of(template: &WhatsAppTemplate) -> Self {
        let buttons = template.buttons.iter().enumerate().filter(|(_, it)| !placeholders(it).is_empty());
        let components =
            [(TemplateComponent::Header, &template.header), (TemplateComponent::Body, &template.text)]
                .into_iter()
                .chain(buttons.map(|(place, url)| (TemplateComponent::Button(place), url)));
        let (mut texts, mut parameters) = (Vec::new(), Vec::new());
        for (component, text) in components.filter(|(_, text)| !text.is_empty()) {
            let names = placeholders(text);
            let numbered: Vec<String> =
                (1..=names.len()).map(|it| format!("{{{{{}}}}}", parameters.len() + it)).collect();
            let renumber = |name: &str| Some(numbered[names.iter().position(|it| it == name)?].as_str());
            texts.push(substitute(text, "{{", "}}", renumber));
            parameters.extend(names.into_iter().map(|name| TemplateParameter {
                component,
                name: if is_name(&name) { name } else { String::new() },
            }));
        }
        Self { text: texts.join("\n\n"), parameters }
    }

    /// The layout of one of an inbox's templates.
    pub fn find(inbox: &Inbox, name: &str, language: &str) -> Option<Self> {
        let InboxTransport::WhatsApp(account) = &inbox.transport else { return None };
        account.templates.iter().find(|it| it.name == name && it.language == language).map(Self::of)
    }
}

/// The text of an approved template with its parameters filled in.
///
/// # Errors
/// When the inbox has no such template, or `values` are not one non-empty value for each parameter.
pub fn filled(inbox: &Inbox, name: &str, language: &str, values: &[String]) -> Result<String, Rejection> {
    let layout = TemplateLayout::find(inbox, name, language).ok_or(Rejection::UnknownTemplate)?;
    if layout.parameters.len() != values.len() || values.iter().any(|it| it.trim().is_empty()) {
        return Err(Rejection::UnknownTemplate);
    }
    let value = |place: &str| values.get(place.parse::<usize>().ok()?.checked_sub(1)?).map(String::as_str);
    Ok(substitute(&layout.text, "{{", "}}", value))
}

/// The numbers from 1 that a text has, or else its names in the order in which they first appear. Meta allows no mix.
fn placeholders(text: &str) -> Vec<String> {
    let numbers = (1..).map(|it: usize| it.to_string());
    let mut found: Vec<String> = numbers.take_while(|it| text.contains(&format!("{{{{{it}}}}}"))).collect();
    if found.is_empty() {
        for name in text.split("{{").skip(1).filter_map(|it| Some(it.split_once("}}")?.0)) {
            if is_name(name) && !found.iter().any(|it| it == name) {
                found.push(name.to_owned());
            }
        }
    }
    found
}

fn is_name(name: &str) -> bool {
    name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_')
        && !name.bytes().all(|it| it.is_ascii_digit())
}
