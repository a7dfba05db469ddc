//! What the columns of a list mean: by the client's choice, else by their names.

use super::answers::is_blank;
use crate::spelling::{is_among, letters};

/// The words that may accompany a word for a telephone in a heading, as in `Tel. privat`.
const PHONE_QUALIFIERS: &str = "no nr home work office business private primary secondary main alt alternate other day daytime \
                                evening privat geschäftlich dienstlich büro arbeit domicile bureau fixe моб дом раб основной другой сотовый";
/// What may stand before and after another known heading, as in `Contact: Do Not Call`, `Do_Not_Call__c` and `Vorwahl Mobil`.
const HEADING_STARTS: &str = "contact lead has phone call telefon tel mobile";
const HEADING_ENDS: &str = "c phone call calls tocall telefon tel mobile mobil handy privat region назвонки";
/// The same for a zone or a region, as in `Billing State` and `Time_Zone__c`. Several may follow each other.
const PLACE_STARTS: &str =
    "billing shipping mailing home customer contact person property primary address local hs";
const PLACE_ENDS: &str = "c name abbr abbreviation code iana sidkey клиента проживания";
/// These may also name a sales territory or a tariff, so a column with a clearer heading comes first.
const VAGUE_PLACES: &str = "zone region région st";
/// A heading with one of these may bar or redirect a call, but does not say enough for a role: `DNC checked`, `Marketing consent`.
const DOUBTFUL_STEMS: &str = "consent optin optout optedout donot dnc einwilligung sperr widerspruch соглас country phone telefon телефон \
                              timezone zeitzone пояс province";

/// What a column holds. Every column also reaches the agent and the flow under its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ColumnRole {
    /// Telephone numbers, in the order in which they are tried.
    Number,
    /// The client's own id of the person.
    Key,
    /// The person's name, or a part of it.
    Name,
    /// A time zone: a name, an abbreviation or an offset.
    Zone,
    /// A state or another region: its code or its name.
    Region,
    /// How and when the person agreed to be called.
    Consent,
    Email,
    /// Whether the person must not be called.
    DoNotCall,
    /// The lead's status in another dialler. Only one that means do-not-call has an effect.
    Status,
    /// The country code of the row's numbers, or their country.
    PhoneCode,
    /// The area code of the row's local numbers.
    AreaCode,
    /// The person's country, for numbers without a country code.
    Country,
    Other,
}

impl ColumnRole {
    pub const ALL: [Self; 13] = [
        Self::Number,
        Self::Key,
        Self::Name,
        Self::Zone,
        Self::Region,
        Self::Consent,
        Self::Email,
        Self::DoNotCall,
        Self::Status,
        Self::PhoneCode,
        Self::AreaCode,
        Self::Country,
        Self::Other,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Number => "number",
            Self::Key => "key",
            Self::Name => "name",
            Self::Zone => "zone",
            Self::Region => "region",
            Self::Consent => "consent",
            Self::Email => "email",
            Self::DoNotCall => "do_not_call",
            Self::Status => "status",
            Self::PhoneCode => "phone_code",
            Self::AreaCode => "area_code",
            Self::Country => "country",
            Self::Other => "other",
        }
    }

    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.as_str() == word)
    }

    /// The role that a column's name suggests, in English, German, French or Russian.
    pub fn of(name: &str) -> Self {
        let joined = letters(name);
        if let Some(role) = Self::ALL.into_iter().find(|it| is_among(it.names(), &joined)) {
            return role;
        }
        let starts = HEADING_STARTS.split_whitespace().chain([""]).filter_map(|it| joined.strip_prefix(it));
        let mut cores = starts.flat_map(|rest| {
            HEADING_ENDS.split_whitespace().chain([""]).filter_map(move |it| rest.strip_suffix(it))
        });
        let qualified = [Self::DoNotCall, Self::Consent, Self::PhoneCode, Self::AreaCode, Self::Country];
        if let Some(role) = cores.find_map(|core| qualified.into_iter().find(|it| is_among(it.names(), core)))
        {
            return role;
        }
        let core = unqualified_place(&joined);
        let fits = |role: &Self| is_among(role.names(), core) && !is_among(VAGUE_PLACES, core);
        if let Some(role) = [Self::Zone, Self::Region].into_iter().find(fits) {
            return role;
        }
        let name = name.to_lowercase();
        let words = || name.split(|it: char| !it.is_alphabetic()).filter(|it| !it.is_empty());
        let phone = |word: &str| is_among(Self::Number.names(), word);
        // A `Business number` need not be a telephone's.
        let fits = words().any(|it| phone(it) && !it.starts_with("number"))
            && words().all(|it| phone(it) || is_among(PHONE_QUALIFIERS, it));
        if fits { Self::Number } else { Self::Other }
    }

    /// Without digits, blanks and punctuation: `Phone 2` is `phone`.
    const fn names(self) -> &'static str {
        match self {
            Self::Number => {
                "number numbers phone phones phoneno phonenumber telephone telephonenumber tel mobile mobilephone mobilenumber \
                 cell cellphone homephone workphone altphone landline msisdn telefon telefonnummer telnr rufnummer mobil \
                 mobilnummer mobiltelefon handy handynummer festnetz téléphone tél portable numérodetéléphone телефон телефоны \
                 тел номертелефона мобильный мобильныйтелефон контактныйтелефон домашнийтелефон рабочийтелефон доптелефон"
            }
            Self::Key => {
                "key id customerid clientid externalid customernumber accountnumber kundennummer kundennr numéroclient \
                 идентификатор кодклиента idклиента"
            }
            Self::Name => {
                "name fullname firstname lastname surname customer customername vorname nachname nom prénom имя фамилия \
                 отчество фио клиент контактноелицо contactname contactperson ansprechpartner kunde kundenname namevorname"
            }
            Self::Zone => "zone timezone tz utcoffset gmtoffset zeitzone fuseauhoraire часовойпояс",
            Self::Region => {
                "region state st province prov stateprovince stateorprovince provincestate stateregion stateterritory \
                 bundesland région регион область субъектрф"
            }
            Self::Consent => "consent optin oktocall einwilligung consentement согласие",
            Self::Email => "email mail emailaddress emailadresse courriel почта элпочта электроннаяпочта",
            Self::DoNotCall => {
                "donotcall donotphone donotcontact dnc dncflag optout optedout nichtanrufen werbesperre anrufsperre \
                 donotallowphonecalls werbewiderspruch nepasappeler незвонить стоплист"
            }
            Self::Status => "status leadstatus disposition statut статус",
            Self::PhoneCode => {
                "phonecode countrycode phonecountrycode callingcode dialcode dialingcode diallingcode ländervorwahl \
                 landesvorwahl indicatif indicatifpays кодстраны"
            }
            Self::AreaCode => "areacode vorwahl ortsvorwahl кодгорода",
            Self::Country => "country mailingcountry mailingcountrycode land lkz pays страна",
            Self::Other => "",
        }
    }
}

fn unqualified_place(mut joined: &str) -> &str {
    while let Some(rest) = PLACE_STARTS.split(' ').find_map(|it| joined.strip_prefix(it)) {
        joined = rest;
    }
    while let Some(rest) = PLACE_ENDS.split(' ').find_map(|it| joined.strip_suffix(it)) {
        joined = rest;
    }
    joined
}

pub const COLUMN_COUNT_MAX: usize = 100;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Columns {
    /// As in the header. An empty or repeated name is followed by the column's number.
    pub names: Vec<String>,
    /// One for each name.
    pub roles: Vec<ColumnRole>,
    /// The places of the columns that may need a role, and for which the client has chosen none.
    pub(super) doubtful: Vec<usize>,
    /// The places of the columns with a heading of [`VAGUE_PLACES`], for which the client has chosen no role.
    vague: Vec<usize>,
}

impl Columns {
    /// The columns below a header. `chosen` gives roles by name, and overrides what the names suggest.
    pub fn new(header: &[String], chosen: &[(String, ColumnRole)]) -> Self {
        let width = header.iter().rposition(|it| !it.is_empty()).map_or(0, |last| last + 1);
        let mut names: Vec<String> = Vec::new();
        for (nth, name) in header[..width].iter().enumerate() {
            names.push(match name.as_str() {
                "" => format!("column {}", nth + 1),
                _ if names.contains(name) => format!("{name} {}", nth + 1),
                _ => name.clone(),
            });
        }
        let choice = |name: &str| {
            chosen.iter().find(|(it, _)| it.to_lowercase() == name.to_lowercase()).map(|it| it.1)
        };
        let roles: Vec<_> = names.iter().map(|it| choice(it).unwrap_or_else(|| ColumnRole::of(it))).collect();
        let is_doubtful = |nth: &usize| {
            let joined = letters(&names[*nth]);
            // As a part of a word, `state` is also in `Statement` and `Real estate`.
            let state =
                names[*nth].split(|it: char| !it.is_alphabetic()).any(|it| it.eq_ignore_ascii_case("state"));
            roles[*nth] == ColumnRole::Other
                && choice(&names[*nth]).is_none()
                && (state || DOUBTFUL_STEMS.split_whitespace().any(|it| joined.contains(it)))
        };
        let is_vague =
            |nth: &usize| choice(&names[*nth]).is_none() && is_among(VAGUE_PLACES, &letters(&names[*nth]));
        let vague = (0..names.len()).filter(is_vague).collect();
        Self { doubtful: (0..names.len()).filter(is_doubtful).collect(), vague, roles, names }
    }

    /// The columns of a file without a header, from its first row: `column 1` and so on.
    pub fn unnamed(first: &[String], country: &str, chosen: &[(String, ColumnRole)]) -> Self {
        let names: Vec<String> = (1..=first.len()).map(|nth| format!("column {nth}")).collect();
        // Under a wrong separator, a whole row is one cell with a number somewhere in it.
        let is_row = |cell: &str| {
            cell.contains(|it: char| it.is_alphabetic() && it != 'E')
                && (first.len() == 1 || cell.contains([',', ';', '|', '\t']))
        };
        let with_numbers =
            names.iter().zip(first).filter(|(_, cell)| super::has_numbers(cell, country) && !is_row(cell));
        let mut found: Vec<_> = with_numbers.map(|(name, _)| (name.clone(), ColumnRole::Number)).collect();
        // Of several, one may be a customer number that looks like a telephone number: the client has to choose.
        if found.len() > 1 {
            found.clear();
        }
        Self::new(&names, &[chosen, found.as_slice()].concat())
    }

    pub fn has(&self, role: ColumnRole) -> bool {
        self.roles.contains(&role)
    }

    /// The cells with numbers, each with its area code. That stands before it, unless the list has only one such column.
    pub(super) fn number_cells<'a>(&self, row: &'a [String]) -> Vec<(&'a str, &'a str)> {
        let single = self.roles.iter().filter(|it| **it == ColumnRole::Number).count() == 1;
        let mut area_code =
            self.cells(row, ColumnRole::AreaCode).next().filter(|_| single).unwrap_or_default();
        let mut cells = Vec::new();
        for (cell, role) in row.iter().zip(&self.roles) {
            match role {
                ColumnRole::AreaCode => area_code = cell,
                ColumnRole::Number => cells.push((std::mem::take(&mut area_code), cell.as_str())),
                _ => {}
            }
        }
        cells
    }

    /// The filled cells of a zone or a region: those under clear headings, or without any, those under vague ones.
    pub(super) fn place_cells<'a>(&self, row: &'a [String], role: ColumnRole) -> Vec<&'a str> {
        let filled = |cell: &str| !is_blank(cell) && !cell.eq_ignore_ascii_case("unknown");
        let under = |vague: bool| -> Vec<&str> {
            let cells = row.iter().zip(&self.roles).enumerate();
            cells
                .filter(|(nth, (cell, of))| **of == role && filled(cell) && self.vague.contains(nth) == vague)
                .map(|(_, (cell, _))| cell.as_str())
                .collect()
        };
        Some(under(false)).filter(|it| !it.is_empty()).unwrap_or_else(|| under(true))
    }

    /// Whether a column has numbers or addresses.
    pub(super) fn reaches(&self) -> bool {
        self.has(ColumnRole::Number) || self.has(ColumnRole::Email)
    }

    /// The role of a heading, which may be another list's.
    pub(crate) fn role_of(&self, name: &str) -> ColumnRole {
        self.names
            .iter()
            .position(|it| it == name)
            .map_or_else(|| ColumnRole::of(name), |nth| self.roles[nth])
    }

    /// The cells of a row that have this role and are not empty.
    pub(super) fn cells<'a>(&self, row: &'a [String], role: ColumnRole) -> impl Iterator<Item = &'a str> {
        let cells = row.iter().zip(&self.roles);
        cells.filter(move |(cell, of)| **of == role && !cell.is_empty()).map(|(cell, _)| cell.as_str())
    }
}
