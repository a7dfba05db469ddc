//! The mail that invites a person to choose a password.

use trunkline_model::vocabulary::Millis;

/// Keeps a subject within one line of a mail program.
const SUBJECT_NAME_LEN_MAX: usize = 100;

pub struct Invitation<'a> {
    pub operator_name: &'a str,
    pub name: &'a str,
    pub login: &'a str,
    pub link: &'a str,
    /// A tag, as `ru-RU`. Other languages than Russian get English.
    pub language: &'a str,
}

impl Invitation<'_> {
    /// As the texts say. A mail may lie unread over a weekend.
    pub const VALID_FOR: Millis = Millis(7 * Millis::DAY.0);

    /// The subject and the plain text.
    pub fn mail(&self) -> (String, String) {
        let Self { name, login, link, .. } = self;
        let operator = self.operator_name.replace(char::is_control, " ");
        let operator: String = operator.chars().take(SUBJECT_NAME_LEN_MAX).collect();
        if self.language.split('-').next().is_some_and(|it| it.eq_ignore_ascii_case("ru")) {
            let text = format!(
                "Здравствуйте, {name}!\n\n{operator} приглашает вас в свой контакт-центр. Задайте пароль по ссылке:\n\n{link}\n\n\
                 Ваш логин: {login}\nСсылка одноразовая и действует 7 дней. Не пересылайте это письмо.\n"
            );
            return (format!("{operator}: приглашение в контакт-центр"), text);
        }
        let text = format!(
            "Hello {name},\n\n{operator} invites you to its contact centre. Choose your password here:\n\n{link}\n\n\
             Your login: {login}\nThe link works once, within 7 days. Do not forward this mail.\n"
        );
        (format!("{operator}: your invitation to the contact centre"), text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_subject_is_one_line_in_the_language_of_the_person() {
        for (language, expected) in [
            ("ru-RU", "A Bcc: b: приглашение в контакт-центр"),
            ("de", "A Bcc: b: your invitation to the contact centre"),
        ] {
            let link = "https://portal.example/welcome#pass-1";
            let (subject, text) = Invitation {
                operator_name: "A\nBcc: b",
                name: "Anna",
                login: "anna@example.com",
                link,
                language,
            }
            .mail();
            assert_eq!(subject, expected);
            assert!(text.lines().any(|it| it == link), "{text}");
        }
    }
}
