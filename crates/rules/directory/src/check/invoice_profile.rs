//! What Peppol BIS Billing 3.0 and XRechnung 3.0 require of the parties, beyond EN 16931.

use super::Check;
use trunkline_model::facts::{InvoiceProfile, Invoicing, LegalParty, Seller};

/// The schemes of electronic addresses that Peppol accepts (PEPPOL-EN16931-CL008). E-mail is not among them.
const PEPPOL_SCHEMES: &str = "\
    0002 0007 0009 0060 0088 0096 0097 0106 0130 0135 0142 0151 0183 0184 0188 0190 0191 0192 0195 0196 0198 0199 0200 0201 \
    0204 0208 0209 0210 0211 0216 0218 0221 0225 0230 0235 0240 0242 0244 0245 0246 0248 9910 9913 9914 9915 9918 9919 9920 \
    9922 9923 9924 9925 9926 9927 9928 9929 9930 9931 9932 9933 9934 9935 9936 9937 9938 9939 9940 9941 9942 9943 9944 9945 \
    9946 9947 9948 9949 9950 9951 9952 9953 9957 9959";

impl Check<'_> {
    /// Reports what the company's profile requires and the company or its seller lacks. `at` is the path of its `invoicing`.
    pub(super) fn invoice_profile(&mut self, at: &str, invoicing: &Invoicing, seller: &Seller) {
        if invoicing.profile == InvoiceProfile::En16931 {
            return;
        }
        let (from, to) = (&seller.party, &invoicing.party);
        let peppol = invoicing.profile == InvoiceProfile::Peppol;
        let national = |country: &str| peppol && from.country == country;
        // Peppol includes the rules of XRechnung for invoices within Germany.
        let german = !peppol || (national("DE") && to.country == "DE");
        let (dutch, ours, theirs) = (national("NL"), seller.seller_id.as_str(), "the company");
        let required = [
            (true, theirs, "reference", &invoicing.reference),
            (true, theirs, "electronic_address", &to.endpoint),
            (german || (dutch && to.country == "NL"), theirs, "address.postcode", &to.postcode),
            (true, ours, "electronic_address", &from.endpoint),
            (german || dutch || national("IT"), ours, "address.postcode", &from.postcode),
            (german || dutch, ours, "account", &seller.account.number),
            (german, ours, "contact.name", &from.contact_name),
            (german, ours, "contact.phone", &from.contact_phone),
            (german, ours, "contact.email", &from.contact_email),
            (national("DK") || national("IS"), ours, "registration", &from.registration),
        ];
        let (path, profile) = (format!("{at}.profile"), invoicing.profile.as_str());
        for (_, party, key, _) in
            required.iter().filter(|(needed, .., text)| *needed && text.trim().is_empty())
        {
            self.problem(path.clone(), format!("profile {profile} needs `{key}` of {party}"));
        }
        if national("GR") {
            let why =
                "Peppol requires a myDATA number on the invoices of a Greek seller, and Trunkline has none";
            self.problem(path.clone(), why);
        }
        for (name, party) in [(theirs, to), (ours, from)] {
            if let Some(why) = endpoint_fault(party, peppol) {
                self.problem(path.clone(), format!("the `electronic_address` of {name} {why}"));
            }
        }
    }
}

/// Why a validator would refuse the electronic address of a party; `None` when it would not, or there is no address.
fn endpoint_fault(party: &LegalParty, peppol: bool) -> Option<String> {
    let (scheme, address) = (party.endpoint_scheme.as_str(), party.endpoint.as_str());
    if address.is_empty() {
        return None;
    }
    let listed = PEPPOL_SCHEMES.split_ascii_whitespace().any(|it| it == scheme);
    if !listed && (peppol || scheme != "EM") {
        let or_email = if peppol { "" } else { " or an e-mail address" };
        return Some(format!(
            "must be a Peppol participant id{or_email}, as 9930:DE136695976 or 0204:991-01234-56"
        ));
    }
    (peppol && !identifier_valid(scheme, address))
        .then(|| format!("is not a valid identifier of scheme {scheme}: check its length and check digits"))
}

/// The formats and check digits that Peppol enforces (PEPPOL-COMMON-R040 to R053); true for other schemes.
fn identifier_valid(scheme: &str, identifier: &str) -> bool {
    let number =
        if matches!(scheme, "0184" | "0198") { identifier.trim_start_matches("DK") } else { identifier };
    // Last digit first. Empty when there is any other character.
    let digits: Vec<u64> = number
        .chars()
        .rev()
        .map(|it| it.to_digit(10).map(u64::from))
        .collect::<Option<_>>()
        .unwrap_or_default();
    let weighted =
        |weights: &[u64]| digits.iter().zip(weights.iter().cycle()).map(|(a, b)| a * b).sum::<u64>();
    match (scheme, digits.len()) {
        // GS1 location number.
        ("0088", 13) => weighted(&[1, 3]) % 10 == 0,
        // Norway.
        ("0192", 9) => weighted(&[1, 2, 3, 4, 5, 6, 7, 2, 3]) % 11 == 0,
        // Belgium.
        ("0208", 10) => number.parse::<u64>().is_ok_and(|it| 97 - it / 100 % 97 == it % 100),
        // Sweden, by Luhn.
        ("0007", 10) => {
            let products =
                digits.iter().zip([1, 2].into_iter().cycle()).map(|(digit, weight)| digit * weight);
            products.map(|it| it / 10 + it % 10).sum::<u64>() % 10 == 0
        }
        // Australia: 1 is subtracted from the first digit, whose weight is 10.
        ("0151", 11) => weighted(&[19, 17, 15, 13, 11, 9, 7, 5, 3, 1, 10]) % 89 == 10,
        // Denmark.
        ("0184", 8) | ("0096", 10) => true,
        ("0198", 8) => identifier.starts_with("DK"),
        ("0088" | "0192" | "0208" | "0007" | "0151" | "0184" | "0096" | "0198", _) => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::identifier_valid;

    #[test]
    fn a_typo_in_a_participant_id_is_found() {
        for (scheme, valid, mistyped) in [
            ("0088", "4012345000009", "4012345000090"),
            ("0192", "123456785", "123456758"),
            ("0208", "0123456749", "0123456794"),
            ("0007", "5560360793", "5560360739"),
            ("0151", "51824753556", "51824753565"),
            ("0184", "DK12345678", "DK1234567"),
            ("0198", "DK12345678", "12345678"),
        ] {
            assert!(identifier_valid(scheme, valid), "{scheme}:{valid}");
            assert!(!identifier_valid(scheme, mistyped), "{scheme}:{mistyped}");
            assert!(!identifier_valid(scheme, "Aurora"), "{scheme}");
        }
    }
}
