//! Names of a model as names that Promela takes.

use std::collections::BTreeSet;

/// Names that are taken. Each has an underscore, so that none is a word of Promela or C.
#[derive(Debug, Default)]
pub(super) struct Names {
    taken: BTreeSet<String>,
}

/// Words of Promela that have an underscore.
const WORDS: [&str; 12] = [
    "c_code",
    "c_decl",
    "c_expr",
    "c_state",
    "c_track",
    "d_step",
    "d_proctype",
    "D_proctype",
    "get_priority",
    "set_priority",
    "np_",
    "nr_pr",
];

impl Names {
    /// A new name that reads like this one.
    pub(super) fn make(&mut self, name: &str) -> String {
        let mut made = String::new();
        for letter in name.chars() {
            match letter {
                'a'..='z' | 'A'..='Z' | '0'..='9' => made.push(letter),
                _ if made.ends_with('_') => {}
                _ => made.push('_'),
            }
        }
        let mut made = made.trim_matches('_').to_owned();
        if !made.starts_with(|letter: char| letter.is_ascii_alphabetic()) {
            made.insert_str(0, "v_");
        }
        if !made.contains('_') {
            made.push('_');
        }
        let is_free = |name: &str| !WORDS.contains(&name) && !self.taken.contains(name);
        let mut name = made.clone();
        let mut number = 2;
        while !is_free(&name) {
            name = format!("{}_{number}", made.trim_end_matches('_'));
            number += 1;
        }
        self.taken.insert(name.clone());
        name
    }
}

#[cfg(test)]
mod tests {
    use super::Names;

    #[test]
    fn names_are_taken_once_and_are_no_words() {
        let mut names = Names::default();
        assert_eq!(names.make("lock[2].owner"), "lock_2_owner");
        assert_eq!(names.make("lock 2 owner"), "lock_2_owner_2");
        assert_eq!(names.make("if"), "if_");
        assert_eq!(names.make("c.code"), "c_code_2");
        assert_eq!(names.make("7 up"), "v_7_up");
    }
}
