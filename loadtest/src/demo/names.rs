//! Names for what `deploy/demo/operator.yaml` has only an id for, so that the portal shows no id.

/// The first key of a list item, and the key to add below it.
const NAMES: [(&str, &str); 11] = [
    ("id: cal_always", "name: Around the clock"),
    ("id: cal_never", "name: Always closed"),
    ("id: cal_holidays", "name: Public holidays"),
    ("id: flw_aurora-bookings", "name: Aurora booking line"),
    ("id: flw_aurora-changes", "name: Aurora change line"),
    ("id: flw_aurora-office", "name: Aurora office"),
    ("id: flw_borealis-claims", "name: Borealis claims line"),
    ("id: flw_cygnus-support", "name: Cygnus support line"),
    ("name: offer", "title: Offer"),
    ("name: reason", "title: Objection"),
    ("name: summary", "title: Summary"),
];

pub fn with_names(document: &str) -> String {
    let named = |line: &str| {
        let (indent, item) = line.split_once("- ")?;
        let key = item.split('#').next()?.trim_end();
        NAMES.iter().find(|it| it.0 == key).map(|(_, name)| format!("{line}{indent}  {name}\n"))
    };
    document.split_inclusive('\n').map(|line| named(line).unwrap_or_else(|| line.to_owned())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_name_is_added_once_and_no_flow_or_calendar_lacks_one() {
        let document = include_str!("../../../deploy/demo/operator.yaml");
        let named = with_names(document);
        assert_eq!(named.lines().count(), document.lines().count() + NAMES.len());
        for (line, next) in named.lines().zip(named.lines().skip(1)) {
            let needs_name = line.contains("id: flw_") || line.contains("id: cal_");
            assert!(!needs_name || next.contains(" name: "), "{line}");
        }
    }
}
