//! Finds invoice text that the built-in PDF fonts cannot print.

use std::ops::RangeInclusive;

use crate::{DesiredState, Problem};
use trunkline_model::facts::LegalParty;

/// The characters that a PDF prints without further fonts. A test of billing compares this list with the fonts.
#[rustfmt::skip]
pub const BUILT_IN_CHARACTERS: &[RangeInclusive<u32>] = &[
    // Latin, with Vietnamese.
    0..=0x24f, 0x2b9..=0x2bc, 0x300..=0x304, 0x306..=0x30c, 0x31b..=0x31b, 0x323..=0x323, 0x1e00..=0x1eff,
    // Greek.
    0x370..=0x377, 0x37a..=0x37f, 0x384..=0x38a, 0x38c..=0x38c, 0x38e..=0x3a1, 0x3a3..=0x3ce,
    // Cyrillic.
    0x401..=0x40c, 0x40e..=0x44f, 0x451..=0x45c, 0x45e..=0x45f, 0x490..=0x49d, 0x4a0..=0x4a5, 0x4ae..=0x4b3, 0x4b6..=0x4bb,
    0x4cf..=0x4df, 0x4e2..=0x4eb, 0x4ee..=0x4f5,
    // Punctuation and signs.
    0x2000..=0x2011, 0x2013..=0x2014, 0x2018..=0x201a, 0x201c..=0x201e, 0x2022..=0x2022, 0x2026..=0x2026, 0x202f..=0x202f,
    0x2039..=0x203a, 0x20ab..=0x20ac, 0x20b4..=0x20b4, 0x20b8..=0x20b8, 0x20bd..=0x20bd, 0x2116..=0x2116, 0x2122..=0x2122,
    0x2212..=0x2212,
];

/// A notice for each seller, invoiced company and contract with such text. It is no problem: billing may have a font for it, and the
/// XML needs none.
pub(super) fn font_notices(wanted: &DesiredState) -> Vec<Problem> {
    let mut texts: Vec<(String, Vec<&String>)> = Vec::new();
    for (index, seller) in wanted.operator.wanted.sellers.iter().enumerate() {
        let printed =
            party_texts(&seller.party).into_iter().chain([&seller.account.holder, &seller.account.bank]);
        texts.push((format!("{}.sellers[{index}]", wanted.operator.path), printed.collect()));
    }
    for company in &wanted.companies {
        let Some(invoicing) = &company.wanted.invoicing else { continue };
        let printed = party_texts(&invoicing.party).into_iter().chain([
            &invoicing.reference,
            &invoicing.vat_reason,
            &invoicing.contract,
        ]);
        texts.push((format!("{}.invoicing", company.path), printed.collect()));
        for placed in
            wanted.contracts.iter().filter(|it| it.wanted.contract.company_id == company.wanted.company_id)
        {
            let Some(tariff) = &placed.wanted.contract.tariff else { continue };
            let names = tariff.prices.iter().map(|it| &it.name).chain(tariff.fees.iter().map(|it| &it.name));
            let names = names.chain(tariff.surcharges.iter().map(|it| &it.name));
            texts
                .push((placed.path.clone(), names.chain(tariff.credits.iter().map(|it| &it.term)).collect()));
        }
    }
    let built_in = |c: &char| BUILT_IN_CHARACTERS.iter().any(|it| it.contains(&u32::from(*c)));
    let notices = texts.into_iter().filter_map(|(path, texts)| {
        let character = texts.iter().flat_map(|it| it.chars()).find(|c| !built_in(c))?;
        let reason = format!(
            "the built-in fonts lack `{character}`: PDF invoices are refused unless the setting `billing.invoice_fonts` names a font that has it"
        );
        Some(Problem { path, reason, other: None })
    });
    notices.collect()
}

fn party_texts(it: &LegalParty) -> [&String; 11] {
    [
        &it.name,
        &it.street,
        &it.address_extra,
        &it.postcode,
        &it.city,
        &it.region,
        &it.registration,
        &it.tax_number,
        &it.signatory,
        &it.signatory_position,
        &it.accountant,
    ]
}
