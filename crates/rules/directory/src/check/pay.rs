//! Rules about what agents are paid.

use super::Check;

impl Check<'_> {
    pub(super) fn pay(&mut self) {
        let (path, rules) = (&self.wanted.operator.path, &self.wanted.operator.wanted.pay_rules);
        for (index, rule) in rules.iter().enumerate() {
            let at = format!("{path}.pay[{index}]");
            self.name(&at, &rule.name);
            if rules[..index].iter().any(|it| it.name == rule.name) {
                self.problem(format!("{at}.name"), format!("`{}` names another rule", rule.name));
            }
            if rule.price.micros < 0 {
                self.problem(format!("{at}.price"), "an amount cannot be negative");
            }
            if let Some(first) = rules.first().filter(|it| it.price.currency != rule.price.currency) {
                let (own, first) = (rule.price.currency, first.price.currency);
                self.problem(format!("{at}.price"), format!("this is in {own}, the first rule in {first}"));
            }
            for (nth, surcharge) in rule.surcharges.iter().enumerate() {
                self.surcharge(&format!("{at}.surcharges[{nth}]"), surcharge);
            }
        }
        for agent in &self.wanted.agents {
            let name = &agent.wanted.pay_rule;
            if !name.is_empty() && !rules.iter().any(|it| it.name == *name) {
                let reason = format!("no rule `{name}` is defined under operator.pay");
                self.problem(format!("{}.pay", agent.path), reason);
            }
        }
    }
}
