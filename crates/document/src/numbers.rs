//! Telephone numbers as people type them.

use trunkline_model::facts::NumberPlan;
use trunkline_model::vocabulary::{DialPlan, PhoneNumber};

use super::lower::Lower;
use super::schema;

const NORTH_AMERICA: &str = "1";

impl Lower {
    pub(super) fn number_plan(&mut self, at: &str, node: &schema::NumberPlan) -> NumberPlan {
        let mut prefix = |key: &str, node: &schema::Text, plus: bool| {
            self.read(format!("{at}.{key}"), node, String::new(), |text| {
                let digits = text.trim();
                let digits = if plus { digits.trim_start_matches('+') } else { digits };
                let fits = digits.len() <= 4 && digits.bytes().all(|b| b.is_ascii_digit());
                let fits = fits && !(plus && (digits.is_empty() || digits.starts_with('0')));
                fits.then(|| digits.to_owned()).ok_or_else(|| match plus {
                    true => format!("`{text}` is not a country code: expected digits, as 49"),
                    false => format!("`{text}` is not a prefix: expected at most four digits, as \"0\""),
                })
            })
        };
        let country = prefix("country", &node.country, true);
        let (national, international) = if country == NORTH_AMERICA { ("1", "011") } else { ("0", "00") };
        let mut or = |key, node: &Option<schema::Text>, default: &str| {
            node.as_ref().map_or_else(|| default.to_owned(), |node| prefix(key, node, false))
        };
        let national = or("national_prefix", &node.national_prefix, national);
        let international = or("international_prefix", &node.international_prefix, international);
        plan(&country, &national, &international)
    }
}

fn plan(country: &str, national_prefix: &str, international_prefix: &str) -> NumberPlan {
    NumberPlan {
        country: country.to_owned(),
        national_prefix: national_prefix.to_owned(),
        international_prefix: international_prefix.to_owned(),
        national: false,
        incoming: Vec::new(),
        outgoing: Vec::new(),
    }
}

fn dial_plan(plan: Option<&NumberPlan>) -> DialPlan {
    plan.map(NumberPlan::dial_plan).unwrap_or_default()
}

/// Reads a number in E.164 form, or as the plan has it.
pub(super) fn read(plan: Option<&NumberPlan>, text: &str) -> Result<PhoneNumber, String> {
    let digits = digits(plan, text);
    // Without a prefix the area code may be missing. With one, a number that no country has is meant as it is written.
    let read = dial_plan(plan).read(text).ok().filter(|_| digits.starts_with('+'));
    read.map_or_else(|| PhoneNumber::parse(&digits), |it| Ok(it.number)).map_err(|why| match plan {
        None if !digits.starts_with('+') => {
            format!("{why}; for others say in operator.number_plan how numbers are typed")
        }
        Some(plan) if !digits.starts_with('+') => {
            let NumberPlan {
                country, national_prefix: national, international_prefix: international, ..
            } = plan;
            format!(
                "expected a telephone number with +{country}, {international} or {national} and its area code"
            )
        }
        _ => why.to_string(),
    })
}

/// The beginning of a number, with a plus and the country code if the plan says how to find them.
pub(super) fn digits(plan: Option<&NumberPlan>, text: &str) -> String {
    dial_plan(plan).number_prefix(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_read_as_it_is_typed_in_its_country() {
        let (germany, italy, america) = (plan("49", "0", "00"), plan("39", "", "00"), plan("1", "1", "011"));
        for (plan, typed, number) in [
            (&germany, "030 5550 1001", "+493055501001"),
            (&germany, "(030) 5550-1001", "+493055501001"),
            (&germany, "030/55501001", "+493055501001"),
            (&germany, "0043 1 5550100", "+4315550100"),
            (&germany, "+49 (0)30 5550 1001", "+493055501001"),
            (&italy, "06 5550 1001", "+390655501001"),
            (&italy, "39 06 5550 1001", "+390655501001"),
            (&germany, "0044 (0)20 7946 0958", "+442079460958"),
            (&america, "(212) 555-0100", "+12125550100"),
            (&america, "1 212 555 0100", "+12125550100"),
            (&america, "011 49 30 5550 1001", "+493055501001"),
        ] {
            assert_eq!(read(Some(plan), typed).unwrap().reveal(), number, "{typed}");
        }
    }

    #[test]
    fn a_number_without_its_area_code_is_refused() {
        let why = read(Some(&plan("49", "0", "00")), "5550 1001").unwrap_err();
        assert_eq!(why, "expected a telephone number with +49, 00 or 0 and its area code");
        assert!(read(None, "030 5550 1001").unwrap_err().contains("operator.number_plan"));
        assert!(read(None, "+49 30 5550 1001").is_ok());
    }
}
