//! [`Names`]: turns the user's words into distinct names of the language.

use std::cell::RefCell;

use indexmap::IndexMap;

/// The language allows 32 characters, and a number may follow.
const MAX_STEM_LEN: usize = 28;

/// The name of each phrase that has been asked for.
#[derive(Default)]
pub(super) struct Names {
    known: RefCell<IndexMap<String, String>>,
}

impl Names {
    /// "current-order-items" for "current order.items". The phrase begins with an English word. A part after `#` only
    /// tells equal phrases apart.
    pub(super) fn of(&self, phrase: &str) -> String {
        let mut known = self.known.borrow_mut();
        if let Some(name) = known.get(phrase) {
            return name.clone();
        }
        let visible = phrase.split('#').next().unwrap_or_default();
        let in_ascii = |letter: char| if letter.is_ascii() { letter } else { 'x' };
        let ascii = String::from_iter(visible.chars().map(in_ascii));
        let words = ascii.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let mut stem = String::new();
        for word in words.filter(|word| !word.is_empty()) {
            if stem.len() + word.len() > MAX_STEM_LEN && stem.matches('-').count() > 1 {
                break;
            }
            stem += &format!("{word}-");
        }
        let stem = stem[..stem.len().min(MAX_STEM_LEN)].trim_end_matches('-');
        let numbered = (2..).map(|number| format!("{stem}-{number}"));
        let mut candidates = [stem.to_owned()].into_iter().chain(numbered);
        let is_free = |name: &String| known.values().all(|other| other != name);
        let name = candidates.find(is_free).unwrap_or_default();
        known.insert(phrase.to_owned(), name.clone());
        name
    }
}
