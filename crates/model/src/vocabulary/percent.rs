//! Formats percentages.

/// Hundredths of a percent, as a document has them: `12.5%`.
pub fn percent(basis_points: i64) -> String {
    let sign = if basis_points < 0 { "-" } else { "" };
    let (whole, part) = (basis_points.unsigned_abs() / 100, basis_points.unsigned_abs() % 100);
    let part = if part == 0 { String::new() } else { format!(".{part:02}").trim_end_matches('0').to_owned() };
    format!("{sign}{whole}{part}%")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentage_has_no_more_decimals_than_it_needs() {
        let said = [2_500, 1_250, 5, -5_000, 0].map(percent);
        assert_eq!(said, ["25%", "12.5%", "0.05%", "-50%", "0%"]);
    }
}
