//! Makes the result of `only-fault` independent of its position among a user's settings.
//!
//! Settings apply one after another, and `only-fault` replaces the faults that it finds. A user's settings are therefore
//! sorted so that `only-fault` follows them. A derived check, such as a tried fault, adds its settings after that.
//! A command that repeats a derived check writes those settings as `only-fault.KEY`.

use fencepost_document::node::Entry;
use fencepost_language::settings::Override;

use super::single_fault::SingleFault;
use crate::settings::is_fault;

const PREFIX: &str = "only-fault.";

/// A user's settings in the order in which they apply: the others, `only-fault`, and then the changes of its fault.
#[must_use]
pub fn in_applied_order(options: Vec<Override>) -> Vec<Override> {
    let Some(only) = options.iter().find(|option| is_only_fault(option)).cloned() else {
        return options;
    };
    let (mut before, mut after) = (Vec::new(), Vec::new());
    for option in options.into_iter().filter(|option| !is_only_fault(option)) {
        if let Some(key) = option.key().strip_prefix(PREFIX) {
            after.push(with_key(&option, key.to_owned()));
        } else if adjusts_pause(&only, &option) {
            after.push(option);
        } else {
            before.push(option);
        }
    }
    [before, vec![only], after].concat()
}

/// The reverse of [`in_applied_order`]: what a user must type to get these settings in this order.
#[must_use]
pub fn as_typed(options: &[Override]) -> Vec<Override> {
    let mut typed = options.to_vec();
    if let Some(at) = options.iter().position(is_only_fault) {
        let only = &options[at];
        for option in &mut typed[at + 1..] {
            let is_replaced = match option.key() {
                "pause" => !SingleFault::Pause.is_chosen_by(only),
                "drift" | super::DELAY => true,
                key => is_fault(key) && !adjusts_pause(only, option),
            };
            if is_replaced {
                *option = with_key(option, format!("{PREFIX}{}", option.key()));
            }
        }
    }
    typed
}

fn is_only_fault(option: &Override) -> bool {
    option.key() == SingleFault::KEY
}

/// Whether an option sets one key of the pause that `only-fault=pause` adds. The model may have no pauses before that.
fn adjusts_pause(only: &Override, option: &Override) -> bool {
    SingleFault::Pause.is_chosen_by(only) && option.key().starts_with("adversary.pauses.")
}

fn with_key(option: &Override, key: String) -> Override {
    Override::of_entry(&Entry {
        key,
        ..option.entry().clone()
    })
}
