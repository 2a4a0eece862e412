//! Detects unrealistic assumptions in a program, such as perfect failure detection.

use super::program::{Expr, Program};
use super::resolve::visit::{each_expr, each_part};

impl Program {
    /// One phrase for each assumption that the code implies and a verdict depends on.
    #[must_use]
    pub fn assumptions(&self) -> Vec<String> {
        let mut sees_crashes = false;
        let mut look = |expr: &Expr| sees_crashes |= matches!(expr, Expr::IsUp(_));
        let lines = self.codes.iter().flat_map(|code| &code.lines);
        lines.for_each(|line| each_expr(line, &mut look));
        for service in &self.services {
            let acts = service.acts.iter().map(|act| &act.condition);
            let faults = service
                .faults
                .iter()
                .filter_map(|fault| fault.condition.as_ref());
            acts.chain(faults)
                .for_each(|condition| each_part(condition, &mut look));
        }
        let words = "servers know at once which of them are up";
        sees_crashes
            .then(|| words.to_string())
            .into_iter()
            .collect()
    }
}
