//! The names of currencies.

/// Each language has the unit and the minor unit, which is a hundredth. A word that changes lists its forms:
/// `singular/plural`, in Russian `nominative/genitive/genitive plural`. Adjectives are inflected by rule.
pub(crate) struct Currency {
    code: &'static str,
    pub english: [&'static str; 2],
    pub german: [&'static str; 2],
    pub russian: [&'static str; 2],
}

/// The currency of an ISO 4217 code.
pub(crate) fn find(code: &str) -> Option<&'static Currency> {
    CURRENCIES.iter().find(|currency| currency.code.eq_ignore_ascii_case(code))
}

/// A name from the table with one form of each word.
pub(crate) fn inflect(name: &str, plural: bool) -> impl Iterator<Item = &str> {
    name.split(' ')
        .map(move |word| word.split_once('/').map_or(word, |(one, many)| if plural { many } else { one }))
}

const CENT: [&str; 3] = ["cent/cents", "Cent", "цент/цента/центов"];
const KOPECK: [&str; 3] = ["kopeck/kopecks", "Kopeke/Kopeken", "копейка/копейки/копеек"];
const ORE: [&str; 3] = ["ore", "Öre", "эре"];

#[rustfmt::skip]
const CURRENCIES: &[Currency] = &[
    row("AUD", ["Australian dollar/dollars", "australisch Dollar", "австралийский доллар/доллара/долларов"], CENT),
    row("BYN", ["Belarusian ruble/rubles", "belarussisch Rubel", "белорусский рубль/рубля/рублей"], KOPECK),
    row("CAD", ["Canadian dollar/dollars", "kanadisch Dollar", "канадский доллар/доллара/долларов"], CENT),
    row("CHF", ["Swiss franc/francs", "Schweizer Franken", "швейцарский франк/франка/франков"],
        ["centime/centimes", "Rappen", "сантим/сантима/сантимов"]),
    row("CNY", ["yuan", "Yuan", "юань/юаня/юаней"], ["fen", "Fen", "фэнь/фэня/фэней"]),
    row("CZK", ["Czech koruna/korunas", "tschechisch Krone/Kronen", "чешская крона/кроны/крон"],
        ["heller/hellers", "Heller", "геллер/геллера/геллеров"]),
    row("DKK", ["Danish krone/kroner", "dänisch Krone/Kronen", "датская крона/кроны/крон"], ORE),
    row("EUR", ["euro/euros", "Euro", "евро"], CENT),
    row("GBP", ["pound/pounds", "Pfund", "фунт/фунта/фунтов стерлингов"],
        ["penny/pence", "Penny/Pence", "пенс/пенса/пенсов"]),
    row("INR", ["rupee/rupees", "Rupie/Rupien", "рупия/рупии/рупий"], ["paisa/paise", "Paisa", "пайса/пайсы/пайс"]),
    row("JPY", ["yen", "Yen", "иена/иены/иен"], [""; 3]),
    row("KZT", ["tenge", "Tenge", "тенге"], ["tiyn", "Tiyn", "тиын/тиына/тиынов"]),
    row("NOK", ["Norwegian krone/kroner", "norwegisch Krone/Kronen", "норвежская крона/кроны/крон"], ORE),
    row("PLN", ["zloty/zlotys", "Zloty", "злотый"], ["grosz/groszy", "Groschen", "грош/гроша/грошей"]),
    row("RUB", ["ruble/rubles", "Rubel", "рубль/рубля/рублей"], KOPECK),
    row("SEK", ["Swedish krona/kronor", "schwedisch Krone/Kronen", "шведская крона/кроны/крон"], ORE),
    row("UAH", ["hryvnia/hryvnias", "Griwna", "гривна/гривны/гривен"], KOPECK),
    row("USD", ["dollar/dollars", "Dollar", "доллар/доллара/долларов США"], CENT),
];

/// Names are in the order English, German, Russian.
const fn row(code: &'static str, unit: [&'static str; 3], minor: [&'static str; 3]) -> Currency {
    Currency { code, english: [unit[0], minor[0]], german: [unit[1], minor[1]], russian: [unit[2], minor[2]] }
}
