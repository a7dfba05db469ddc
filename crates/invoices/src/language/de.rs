use super::{Forms, Translations};
use crate::Unit;

pub(super) const WORDS: Translations = Translations {
    tag: "de",
    invoice: "Rechnung",
    // "Gutschrift" is, by § 14 UStG, an invoice that the buyer writes.
    credit_note: "Rechnungskorrektur",
    preview: "Vorschau",
    not_issued: "nicht ausgestellt",
    no_invoice: "Nicht ausgestellt. Dies ist keine Rechnung: Es ist nichts fällig, und Beträge können sich ändern.",
    number: "Nummer",
    issued_on: "Datum",
    period: "Leistungszeitraum",
    corrects: "Korrigiert",
    contract: "Vertrag",
    order: "Ihre Bestellung",
    reference: "Ihr Zeichen",
    vat_id: "Ihre USt-IdNr.",
    to_pay: "zahlbar bis",
    credited: "gutgeschrieben",
    by_day: "Leistungen je Tag, ohne USt",
    service: "Leistung",
    quantity: "Menge",
    price: "Preis",
    vat: "USt",
    amount: "Betrag",
    carried_over: "Übertrag",
    brought_forward: "Übertrag",
    sum_of_lines: "Summe der Positionen",
    before_vat: "Netto",
    paid: "Bereits gezahlt",
    total: "Zu zahlen",
    total_credit: "Gutgeschrieben",
    // The wording that § 14a UStG prescribes.
    reverse_charge: "Steuerschuldnerschaft des Leistungsempfängers",
    export: "Leistung an einen Empfänger außerhalb der EU",
    outside_scope: "Nicht steuerbare Leistung",
    payment: "Zahlung",
    holder: "An",
    account: "Konto",
    purpose: "Verwendungszweck",
    for_apps: "Für Banking-Apps",
    definitions: "Was die Begriffe bedeuten",
    notes: "Hinweise",
    evidence: "Alle Posten hinter diesen Positionen",
    contract_version: "Vertragsfassung",
    items: ["Posten", "Posten", "Posten", "Posten"],
    months: [
        "Januar",
        "Februar",
        "März",
        "April",
        "Mai",
        "Juni",
        "Juli",
        "August",
        "September",
        "Oktober",
        "November",
        "Dezember",
    ],
};

pub(super) fn noun(unit: Unit) -> Forms {
    let [one, many] = match unit {
        Unit::Day => ["Tag", "Tage"],
        Unit::Month => ["Monat", "Monate"],
        Unit::Call => ["Anruf", "Anrufe"],
        Unit::Message => ["Nachricht", "Nachrichten"],
        _ => ["", ""],
    };
    [one, many, many, many]
}
