//! Telephone numbers as people type them.

use trunkline_model::facts;
use trunkline_model::vocabulary::PhoneNumber;

use super::lower::Lower;
use super::schema;

/// How numbers are typed that do not begin with a plus.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct NumberPlan {
    /// The country code, digits only.
    country: String,
    /// The prefix before an area code; empty if there is none.
    national: String,
    /// The prefix before a country code.
    international: String,
}

impl NumberPlan {
    /// The same, as facts have it: with numbers in E.164 form and without changes.
    pub(super) fn wire(self) -> facts::NumberPlan {
        facts::NumberPlan {
            country: self.country,
            national_prefix: self.national,
            international_prefix: self.international,
            national: false,
            incoming: Vec::new(),
            outgoing: Vec::new(),
        }
    }
}

/// In North America an area code and a number have ten digits altogether, and the 1 before them may be left out.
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
        NumberPlan { country, national, international }
    }
}

/// Reads a number in E.164 form, or as the plan has it.
pub(super) fn read(plan: Option<&NumberPlan>, text: &str) -> Result<PhoneNumber, String> {
    let digits = digits(plan, text);
    PhoneNumber::parse(&digits).map_err(|why| match plan {
        None if !digits.starts_with('+') => {
            format!("{why}; for others say in operator.number_plan how numbers are typed")
        }
        Some(plan) if !digits.starts_with('+') => {
            let NumberPlan { country, national, international } = plan;
            format!(
                "expected a telephone number with +{country}, {international} or {national} and its area code"
            )
        }
        _ => why.to_string(),
    })
}

/// A number or the beginning of one, with a plus and the country code if the plan says how to find them. What people put
/// between digits is left out, also the `(0)` that is not dialled from abroad.
pub(super) fn digits(plan: Option<&NumberPlan>, text: &str) -> String {
    let text = text.trim();
    let text = if text.starts_with('+') { text.replace("(0)", "") } else { text.to_owned() };
    let between = |c: char| c.is_whitespace() || matches!(c, '.' | '-' | '–' | '/' | '(' | ')');
    let typed: String = text.chars().filter(|c| !between(*c)).collect();
    let Some(NumberPlan { country, national, international }) = plan else { return typed };
    if typed.starts_with('+') {
        return typed;
    }
    let abroad = typed.strip_prefix(international.as_str()).filter(|_| !international.is_empty());
    if let Some(rest) = abroad {
        return format!("+{rest}");
    }
    if country == NORTH_AMERICA && typed.len() == 10 && !typed.starts_with(['0', '1']) {
        return format!("+1{typed}");
    }
    typed.strip_prefix(national.as_str()).map_or(typed.clone(), |rest| format!("+{country}{rest}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(country: &str, national: &str, international: &str) -> NumberPlan {
        let [country, national, international] = [country, national, international].map(str::to_owned);
        NumberPlan { country, national, international }
    }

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
