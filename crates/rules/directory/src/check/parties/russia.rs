//! Formats and check digits of Russian tax numbers and bank accounts.

use trunkline_model::facts::{BankAccount, LegalParty, Seller};

use crate::{DesiredState, Problem};

/// A check digit of an INN takes as many weights from the end as there are digits before it.
const INN_WEIGHTS: [u32; 11] = [3, 7, 2, 4, 10, 3, 5, 9, 4, 6, 8];

/// Documents with unchecked numbers must still apply, so a seller without any of the newer keys gets only notices.
pub(crate) fn seller_notices(wanted: &DesiredState) -> Vec<Problem> {
    let path = &wanted.operator.path;
    let sellers = wanted.operator.wanted.sellers.iter().enumerate().filter(|(_, it)| !it.extended());
    sellers.flat_map(|(index, it)| seller_problems(&format!("{path}.sellers[{index}]"), it)).collect()
}

pub(super) fn seller_problems(at: &str, seller: &Seller) -> Vec<Problem> {
    let mut problems = party_problems(at, &seller.party);
    if seller.party.russian() {
        problems.extend(located(at, account_faults(&seller.account)));
    }
    problems
}

pub(super) fn party_problems(at: &str, party: &LegalParty) -> Vec<Problem> {
    if !party.russian() {
        return Vec::new();
    }
    let (inn, ogrn) = (inn_fault(&party.tax_number), ogrn_fault(&party.registration));
    located(at, vec![("tax_number", inn), ("kpp", kpp_fault(party)), ("registration", ogrn)])
}

type Fault = Option<&'static str>;

fn located(at: &str, faults: Vec<(&str, Fault)>) -> Vec<Problem> {
    let problems = faults.into_iter().filter_map(|(key, fault)| {
        Some(Problem { path: format!("{at}.{key}"), reason: fault?.to_owned(), other: None })
    });
    problems.collect()
}

/// Without spaces; empty when the text has any other character.
fn digits(text: &str) -> Vec<u32> {
    let digits: Option<_> = text.chars().filter(|it| !it.is_whitespace()).map(|it| it.to_digit(10)).collect();
    digits.unwrap_or_default()
}

fn weighted(digits: &[u32], weights: &[u32]) -> u32 {
    digits.iter().zip(weights.iter().cycle()).map(|(digit, weight)| digit * weight).sum()
}

fn inn_fault(inn: &str) -> Fault {
    let digits = digits(inn);
    let holds =
        |place: usize| weighted(&digits[..place], &INN_WEIGHTS[11 - place..]) % 11 % 10 == digits[place];
    match digits.len() {
        _ if inn.is_empty() => None,
        10 if holds(9) => None,
        12 if holds(10) && holds(11) => None,
        10 | 12 => Some("the check digits of this INN are wrong"),
        _ => Some("an INN has 10 digits, or 12 for a sole proprietor"),
    }
}

fn kpp_fault(party: &LegalParty) -> Fault {
    let fits =
        |(place, it): (usize, u8)| it.is_ascii_digit() || (matches!(place, 4 | 5) && it.is_ascii_uppercase());
    match party.kpp.as_str() {
        "" => None,
        _ if digits(&party.tax_number).len() == 12 => Some("a sole proprietor has no KPP"),
        kpp if kpp.len() == 9 && kpp.bytes().enumerate().all(fits) => None,
        _ => Some("a KPP has 9 characters, as 770101001"),
    }
}

/// A register entry of another length is free text.
fn ogrn_fault(registration: &str) -> Fault {
    let digits = digits(registration);
    let modulus = match digits.len() {
        13 => 11,
        15 => 13,
        _ => return None,
    };
    let (check, number) = digits.split_last()?;
    let remainder = number.iter().fold(0, |rest, digit| (rest * 10 + digit) % modulus);
    (remainder % 10 != *check).then_some("the check digit of this OGRN is wrong")
}

fn account_faults(account: &BankAccount) -> Vec<(&'static str, Fault)> {
    // An IBAN or a SWIFT code: the account is for payments from abroad.
    let international =
        [&account.number, &account.bic].iter().any(|it| it.starts_with(|c: char| c.is_ascii_alphabetic()));
    if account.number.is_empty() || international {
        return Vec::new();
    }
    let bik = digits(&account.bic);
    if bik.len() != 9 {
        return vec![("account.bic", Some("a BIK has 9 digits"))];
    }
    // The check digit covers the code of the bank, or of the central bank's branch for an account that is held there.
    let branch = [0, bik[4], bik[5]];
    let bank = if matches!(bik[6..], [0, 0, 0..=2]) { &branch[..] } else { &bik[6..] };
    // Treasury accounts follow other rules.
    let treasury = account.number.starts_with('0');
    let fault = |code: &[u32], number: &str| match digits(number) {
        _ if number.is_empty() => None,
        it if it.len() != 20 => Some("a Russian account number has 20 digits"),
        it if treasury || weighted(&[code, &it[..]].concat(), &[7, 1, 3]).is_multiple_of(10) => None,
        _ => Some("this account number does not match the BIK: check both"),
    };
    vec![
        ("account.number", fault(bank, &account.number)),
        ("account.correspondent", fault(&branch, &account.correspondent)),
    ]
}
