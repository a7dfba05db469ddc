//! The English, Russian and German words that say what a number is. All texts here are in lower case.
//!
//! In a list, `-` at the end of an entry stands for any ending, and `+` for the space of a phrase.

/// Numbers that are no cards, although they may be written like one.
const SPECIFIC: &str = "track- parcel shipment consignment waybill awb barcode policy insurance imei- serial iccid voucher \
    coupon meter трек- посылка посылки отправлени- накладн- штрих- полис- омс дмс енп сертификат- страхов- серийн- уин огрн- счётчик- счетчик- расчётн- \
    расчетн- лицев- р/с л/с sendung- paket- police- versicher- serien- gutschein- zähler-";
/// People also give a card for these.
const GENERAL: &str = "order invoice reference ref booking ticket contract claim transaction receipt заказ заказа заказу \
    заказе договор договора договору брон- билет- заявк- обращени- квитанци- чек чека операци- артикул- транзакци- artikel- bestell- auftrag- rechnung- \
    vertrag- buchung- kundenn- vorgang-";
/// People also call a card's number so.
const ACCOUNT: &str = "account счёт счёта счёту счет счета счету konto-";
/// What may stand between such a word and its number.
const FILLERS: &str =
    "number no nr num id code is was my the номер номером n код мой моего моей это такой nummer ist lautet";
const PAYMENT: &str = "card cards credit- debit- visa mastercard maestro amex pan charge- pay pays paying payment- refund- \
    money exp expir- деньг- geld карт- виза мир оплат- плат- спиш- спис- перев- верн- возврат- karte- kredit- bezahl- zahl- abbuch- erstatt-";
/// Names of a card's security code wherever they stand, and those that count only near a card number.
const CODE_NAMES: &str = "cvv cvc cvn ccv csc kpn цвв свв цвц kartenprüf- prüfnummer sicherheitscode security+code \
    security+number verification+value code+on+the+back digits+on+the+back код+безопасности код+на+обороте цифры+сзади \
    цифры+на+обороте цифры+с+обратной prüfziffer+der+karte ziffern+auf+der+rückseite";
const CODE_NAMES_NEAR_CARD: &str =
    "code cv cid back security код обороте обратной сзади prüfziffer rückseite";

/// What the words directly before a number call it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Label {
    /// As "account" or "счёт". It counts only if the number is longer than a card's.
    Account,
    /// As "order". Digits in the printed groups of a card are a card all the same.
    General,
    /// As "tracking" or "полис".
    Specific,
}

/// The label at the end of a text, as in "my tracking number is: ".
pub(super) fn label(text: &str) -> Option<Label> {
    // A number may stand in the line after a colon. Any other line break, a comma or a full stop ends what was said.
    let text = text.trim_end().strip_suffix(':').unwrap_or(text).replace("no.", "no ").replace("nr.", "nr ");
    let phrase = text.rsplit([',', '.', ';', '!', '?', '\n']).next().unwrap_or_default();
    let of_word = |word: &str| match () {
        () if is_in(SPECIFIC, word) => Some(Some(Label::Specific)),
        () if is_in(GENERAL, word) => Some(Some(Label::General)),
        () if is_in(ACCOUNT, word) => Some(Some(Label::Account)),
        () => is_in(FILLERS, word).then_some(None),
    };
    let words = phrase.rsplit(|it: char| !it.is_alphabetic() && it != '/').filter(|it| !it.is_empty());
    words.map_while(of_word).max().flatten()
}

/// Whether a text speaks of a card, a payment or a refund.
pub(super) fn mention_payment(text: &str) -> bool {
    has_any(PAYMENT, &split(text))
}

pub(super) fn name_security_code(text: &str, near_card: bool) -> bool {
    let words = split(text);
    has_any(CODE_NAMES, &words) || (near_card && has_any(CODE_NAMES_NEAR_CARD, &words))
}

/// Whether a text calls the number before it a security code, as " is the CVV" does.
pub(super) fn begin_with_security_code(text: &str) -> bool {
    let mut words = split(text.split([',', '.', ';', '\n']).next().unwrap_or_default());
    words.retain(|it| !is_in(FILLERS, it) || matches!(*it, "code" | "number" | "код"));
    begin_with(CODE_NAMES, &words)
}

fn split(text: &str) -> Vec<&str> {
    text.split(|it: char| !it.is_alphabetic()).filter(|it| !it.is_empty()).collect()
}

fn is_in(list: &str, word: &str) -> bool {
    begin_with(list, &[word])
}

fn has_any(list: &str, words: &[&str]) -> bool {
    !words.is_empty() && list.split(' ').any(|phrase| (0..words.len()).any(|it| fits(phrase, &words[it..])))
}

fn begin_with(list: &str, words: &[&str]) -> bool {
    !words.is_empty() && list.split(' ').any(|phrase| fits(phrase, words))
}

/// Whether the words begin with a phrase of a list. There is at least one word.
fn fits(phrase: &str, words: &[&str]) -> bool {
    let same =
        |entry: &str, word: &str| entry.strip_suffix('-').map_or(entry == word, |it| word.starts_with(it));
    // This runs for each short number of an attachment, and the first letter rules out most phrases.
    phrase.chars().next() == words[0].chars().next()
        && phrase
            .split('+')
            .enumerate()
            .all(|(place, entry)| words.get(place).is_some_and(|it| same(entry, it)))
}
