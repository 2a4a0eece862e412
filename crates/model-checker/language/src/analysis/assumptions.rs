//! Detects unrealistic assumptions in a program, such as perfect failure detection.

use crate::program::{Expr, Program};

impl Program {
    /// Returns a phrase for each unrealistic assumption that the code implies and on which a verdict depends. The only such
    /// assumption comes from `is up`, with which a server learns of another server's crash without any delay.
    #[must_use]
    pub fn assumptions(&self) -> Vec<String> {
        let mut sees_crashes = false;
        self.each_expression(&mut |_, expr| sees_crashes |= matches!(expr, Expr::IsUp(_)));
        let words = "servers know immediately which of them are up";
        sees_crashes
            .then(|| words.to_string())
            .into_iter()
            .collect()
    }
}
