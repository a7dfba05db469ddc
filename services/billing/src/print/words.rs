//! The fixed texts of a document, by language.

use trunkline_invoices::Language;
use trunkline_model::facts::Activity;

/// A text with `{}` is a template for [`fill`].
pub(super) struct Translations {
    language: Language,
    /// The units of one-price contracts: the name in the line, the display name and the meaning.
    pub units: [(&'static str, &'static str, &'static str); 3],
    /// In the order of [`Activity::ALL`].
    activities: [&'static str; Activity::ALL.len()],
    pub minimum: &'static str,
    pub credit: &'static str,
    pub bonus: &'static str,
    pub credit_or_bonus: &'static str,
    /// The month, and the name of the corrected line.
    pub correction: &'static str,
    pub credited: &'static str,
    pub already_credited: &'static str,
    /// Between surcharges that give the same price.
    pub or: &'static str,
    pub above: &'static str,
    pub up_to: &'static str,
    pub band: &'static str,
    pub flat: &'static str,
    pub contract: &'static str,
    pub version: &'static str,
    pub counts: &'static str,
    pub unshared: &'static str,
    pub volume: &'static str,
    pub days: &'static str,
    pub unit_count: &'static str,
    pub top_up: &'static str,
    pub measured: &'static str,
    /// The rate, and the charges at risk.
    pub per_point: &'static str,
    pub per_whole_point: &'static str,
    pub cap: &'static str,
    pub total_cap: &'static str,
    pub no_cap: &'static str,
    pub unpublished: &'static str,
    pub cause: &'static str,
    /// The contact that a credit note credits, and when it ended.
    pub credited_contact: &'static str,
    /// How a credit note is paid.
    pub set_off: &'static str,
}

static ENGLISH: Translations = Translations {
    language: Language::English,
    units: [
        (
            "talk_time",
            "Talk time",
            "From the moment at which an agent answers until one side hangs up, with the time on hold.",
        ),
        ("work_time", "Agent work", "The time that an agent spends on a contact: talk, hold and wrap-up."),
        (
            "signed_in_time",
            "Signed in",
            "From the sign-in of an agent of the company's team to the sign-out.",
        ),
    ],
    activities: [
        "ringing",
        "talk",
        "hold",
        "consultation",
        "wrap-up",
        "talk with an external number",
        "IVR and announcements",
        "interrupted time",
        "idle time",
        "breaks",
        "overflow to the client's centre",
        "stand-by for campaigns",
        "talk with a voice bot",
        "interpreter",
    ],
    minimum: "Difference to the agreed minimum",
    credit: "Service credit: {}",
    bonus: "Service bonus: {}",
    credit_or_bonus: "Service credit or bonus: {}",
    correction: "Correction of {}: {}",
    credited: "credit note carried over",
    already_credited: "already refunded by credit note",
    or: " or ",
    above: "above {}",
    up_to: "up to {}",
    band: "band {}",
    flat: "flat fee",
    contract: "contract {}",
    version: "contract version {}",
    counts: "Time counted: {}.",
    unshared: "Simultaneous contacts are each charged their full time.",
    volume: "The band's price applies to the whole month.",
    days: "Prorated: {} of {} days.",
    unit_count: "Units: {}.",
    top_up: "Minimum {} less {} charged.",
    measured: "Measured {}, target {}.",
    per_point: "Per percentage point {} of {}.",
    per_whole_point: "Per whole percentage point {} of {}.",
    cap: "Cap {}.",
    total_cap: "Cap of all credits {} of the month's charges.",
    no_cap: "No cap.",
    unpublished: "The figures of the month are not published yet.",
    cause: "Cause: {}.",
    credited_contact: "Credited: contact {}, ended {}.",
    set_off: "Will be set off against the next invoice.",
};

static GERMAN: Translations = Translations {
    language: Language::German,
    units: [
        (
            "talk_time",
            "Gesprächszeit",
            "Von der Annahme durch einen Agenten, bis eine Seite auflegt, mit der Zeit, in der gehalten wird.",
        ),
        (
            "work_time",
            "Bearbeitungszeit",
            "Die Zeit, die ein Agent mit einem Kontakt verbringt: Gespräch, Halten und Nachbearbeitung.",
        ),
        (
            "signed_in_time",
            "Anmeldezeit",
            "Von der Anmeldung eines Agenten aus dem Team des Unternehmens bis zur Abmeldung.",
        ),
    ],
    activities: [
        "Klingeln",
        "Gespräch",
        "Halten",
        "Rückfrage",
        "Nachbearbeitung",
        "Gespräch mit externer Nummer",
        "IVR und Ansagen",
        "Unterbrechung",
        "Bereitschaft",
        "Pausen",
        "Überlauf zum Center des Kunden",
        "Bereitschaft für Kampagnen",
        "Gespräch mit Sprachbot",
        "Dolmetschen",
    ],
    minimum: "Differenz zum vereinbarten Mindestbetrag",
    credit: "Gutschrift für verfehlte Zusage: {}",
    bonus: "Bonus für übertroffene Zusage: {}",
    credit_or_bonus: "Gutschrift oder Bonus: {}",
    correction: "Korrektur für {}: {}",
    credited: "übertragene Gutschrift",
    already_credited: "bereits gutgeschrieben",
    or: " oder ",
    above: "über {}",
    up_to: "bis {}",
    band: "Staffel {}",
    flat: "Pauschale",
    contract: "Vertrag {}",
    version: "Vertragsversion {}",
    counts: "Gezählte Zeit: {}.",
    unshared: "Gleichzeitige Kontakte werden jeweils mit ihrer vollen Zeit berechnet.",
    volume: "Der Preis der Staffel gilt für den ganzen Monat.",
    days: "Anteilig: {} von {} Tagen.",
    unit_count: "Einheiten: {}.",
    top_up: "Mindestbetrag {} abzüglich berechneter {}.",
    measured: "Gemessen {}, Ziel {}.",
    per_point: "Je Prozentpunkt {} von {}.",
    per_whole_point: "Je vollem Prozentpunkt {} von {}.",
    cap: "Höchstens {}.",
    total_cap: "Alle Gutschriften höchstens {} der Monatssumme.",
    no_cap: "Keine Obergrenze.",
    unpublished: "Die Kennzahlen des Monats liegen noch nicht vor.",
    cause: "Grund: {}.",
    credited_contact: "Erstattet: Kontakt {}, beendet {}.",
    set_off: "Wird mit der nächsten Rechnung verrechnet.",
};

static RUSSIAN: Translations = Translations {
    language: Language::Russian,
    units: [
        (
            "talk_time",
            "Время разговора",
            "С ответа оператора до отбоя любой из сторон, вместе со временем на удержании.",
        ),
        (
            "work_time",
            "Работа оператора",
            "Время, которое оператор тратит на обращение: разговор, удержание и обработка после него.",
        ),
        ("signed_in_time", "Время на смене", "От входа оператора из команды компании до выхода."),
    ],
    activities: [
        "вызов",
        "разговор",
        "удержание",
        "консультация",
        "постобработка",
        "разговор с внешним номером",
        "IVR и объявления",
        "время обрыва",
        "ожидание",
        "перерывы",
        "перелив в центр клиента",
        "ожидание звонка кампании",
        "разговор с голосовым ботом",
        "работа переводчика",
    ],
    minimum: "Разница до согласованного минимума",
    credit: "Скидка за невыполненное условие: {}",
    bonus: "Надбавка за перевыполненное условие: {}",
    credit_or_bonus: "Скидка или надбавка: {}",
    correction: "Исправление за {}: {}",
    credited: "перенос возврата",
    already_credited: "уже возвращено",
    or: " или ",
    above: "свыше {}",
    up_to: "до {}",
    band: "ступень {}",
    flat: "фиксированная плата",
    contract: "договор {}",
    version: "версия договора {}",
    counts: "Учитывается: {}.",
    unshared: "Одновременные обращения оплачиваются каждое за полное время.",
    volume: "Цена ступени действует на весь месяц.",
    days: "Пропорционально дням: {} из {}.",
    unit_count: "Единиц: {}.",
    top_up: "Минимум {} за вычетом начисленных {}.",
    measured: "Измерено {}, цель {}.",
    per_point: "За процентный пункт {} от {}.",
    per_whole_point: "За полный процентный пункт {} от {}.",
    cap: "Не более {}.",
    total_cap: "Все скидки вместе не более {} начислений за месяц.",
    no_cap: "Без ограничения.",
    unpublished: "Показатели месяца ещё не опубликованы.",
    cause: "Причина: {}.",
    credited_contact: "Возврат за обращение {}, завершённое {}.",
    set_off: "Будет зачтено в следующем счёте.",
};

impl Translations {
    pub fn of(language: Language) -> &'static Self {
        match language {
            Language::English => &ENGLISH,
            Language::German => &GERMAN,
            Language::Russian => &RUSSIAN,
        }
    }

    /// A unit in the reader's language; else the contract's name of a price or fee, with a capital letter.
    pub fn subject(&self, subject: &str) -> String {
        let unit = self.units.iter().find(|(unit, ..)| *unit == subject).map(|(_, term, _)| *term);
        let mut letters = unit.unwrap_or(subject).chars();
        letters.next().map(|first| first.to_uppercase().chain(letters).collect()).unwrap_or_default()
    }

    pub fn activity(&self, activity: Activity) -> &'static str {
        self.activities[activity as usize]
    }

    pub fn within(&self, days: u32) -> String {
        match (self.language, days) {
            (Language::English, 0) => "On receipt, without deduction.".to_owned(),
            (Language::English, 1) => "Within one day, without deduction.".to_owned(),
            (Language::English, _) => format!("Within {days} days, without deduction."),
            (Language::German, 0) => "Sofort, ohne Abzug.".to_owned(),
            (Language::German, 1) => "Innerhalb eines Tages, ohne Abzug.".to_owned(),
            (Language::German, _) => format!("Innerhalb von {days} Tagen, ohne Abzug."),
            (Language::Russian, 0) => "Сразу, без вычетов.".to_owned(),
            (Language::Russian, _) if days % 10 == 1 && days % 100 != 11 => {
                format!("В течение {days} дня, без вычетов.")
            }
            (Language::Russian, _) => format!("В течение {days} дней, без вычетов."),
        }
    }
}

/// The template with each `{}` replaced by the next value. Braces in the values stay as they are.
pub(super) fn fill(template: &str, values: &[&str]) -> String {
    let values = values.iter().copied().chain(std::iter::repeat(""));
    template.split("{}").zip(values).flat_map(|(text, value)| [text, value]).collect()
}
