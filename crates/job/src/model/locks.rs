//! The statements for keys: how they are taken, released and lost, and how they expire.

use super::code::{Code, when};
use super::event::Event;
use super::variables::Variables;
use crate::operation::{is_per_piece, with_key_name};

/// The holder of a key that has outlived its attempt. No attempt has this number.
pub(super) const NOBODY: &str = "2 * workers + 1";

impl Variables<'_> {
    /// The holder of the key that attempt `a` means by this name.
    pub(super) fn own_holder(&self, key: &str) -> String {
        self.holder(key) + if is_per_piece(key) { "[piece[a]]" } else { "" }
    }

    pub(super) fn take(&self, key: &str) -> Vec<String> {
        let mut lines = vec![format!("{} = a", self.own_holder(key))];
        if self.token_keys.contains(key) {
            let last = self.last_token(key);
            lines.extend([
                format!("raise {last}"),
                format!("{}[a] = {last}", self.token(key)),
            ]);
        }
        lines
    }

    pub(super) fn release(&self, key: &str) -> [String; 2] {
        let holder = self.own_holder(key);
        when(&format!("{holder} is a"), &format!("{holder} = 0"))
    }

    /// Leaves each key taken if a step can tell, and if the attempt has crashed or its job does not unlock it.
    pub(super) fn abandon_keys(&self, has_crashed: bool) -> Vec<String> {
        let of_key = |key: &&str| {
            let holder = self.own_holder(key);
            let is_left = self.is_job("job[a]", |job| job.leaves_taken(key));
            let condition = if has_crashed {
                format!("{holder} is a")
            } else {
                format!("{holder} is a and {}", is_left?)
            };
            Some(when(&condition, &format!("{holder} = {NOBODY}")))
        };
        self.expiring_keys().filter_map(of_key).flatten().collect()
    }

    fn expiring_keys(&self) -> impl Iterator<Item = &&str> {
        self.keys.iter().filter(|key| self.design.shows_expiry(key))
    }

    /// An action or fault that frees the key, from its binders on. `test` makes the condition from the holder.
    pub(super) fn freeing(
        &self,
        key: &str,
        test: impl Fn(&str) -> String,
    ) -> (String, [String; 1]) {
        let (binder, index) = if is_per_piece(key) {
            ("for any p in 1..workers, ", "[p]")
        } else {
            ("", "")
        };
        let holder = self.holder(key) + index;
        (
            format!("{binder}when {}", test(&holder)),
            [format!("{holder} = 0")],
        )
    }

    pub(super) fn write_expiries(&self, code: &mut Code) {
        for key in self.expiring_keys() {
            let (rest, body) = self.freeing(key, |holder| format!("{holder} is {NOBODY}"));
            let name = self.names.of(&with_key_name("expire lock", key));
            code.event(
                Event::Expiry {
                    key: (*key).to_owned(),
                },
                &format!("action {name} {rest}"),
                &body,
            );
        }
    }
}
