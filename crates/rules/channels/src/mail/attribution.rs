//! The lines above a quotation and a forwarded mail, in the forms that mail programs recognise.

use trunkline_model::vocabulary::Timestamp;

/// `language` is that of the inbox, as `de-AT`. Any other than German and Russian gets English.
pub fn attribution(language: &str, author: &str, at: Timestamp) -> String {
    match primary(language) {
        "de" => format!("Am {} schrieb {author}:", date(at)),
        "ru" => format!("{}, {author} пишет:", date(at)),
        _ => format!("On {}, {author} wrote:", date(at)),
    }
}

pub fn forward_heading(language: &str, author: &str, at: Timestamp, subject: &str) -> String {
    let [title, from, sent, about] = match primary(language) {
        "de" => ["Weitergeleitete Nachricht", "Von", "Datum", "Betreff"],
        "ru" => ["Пересылаемое сообщение", "От", "Дата", "Тема"],
        _ => ["Forwarded message", "From", "Date", "Subject"],
    };
    format!("---------- {title} ----------\n{from}: {author}\n{sent}: {}\n{about}: {subject}", date(at))
}

fn primary(language: &str) -> &str {
    language.split(['-', '_']).next().unwrap_or_default()
}

/// The reader's time zone is unknown.
fn date(at: Timestamp) -> String {
    let minute: String = at.to_string().chars().take("2027-01-04T09:42".len()).collect();
    format!("{} UTC", minute.replace('T', " "))
}
