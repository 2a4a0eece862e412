//! Finds the options that have no effect, because another key takes precedence or because nothing reads them.
//!
//! An *option* is a setting from the command line, such as `--set ttl=30s`. A key that takes precedence over it is a *winner*. An
//! *omission* is an error that lets the model be searched, but keeps its check from passing. A *variant* is a named set of settings
//! in a model file. With `--storage`, a check prints a table that has one *row* for each standard fault.

use fencepost_document::SpecError;
use fencepost_document::node::{Node, Value};
use fencepost_document::wording::listed;

use crate::meaning::Meaning;
use crate::settings::{is_fault, leaves};
use crate::{Model, ModelFile, Override, Settings, SingleFault, Variant, Warning, storage};

/// An option that does not change the model, although it does not just repeat a value.
#[derive(Clone, Debug)]
pub struct IgnoredOption {
    /// The key of the option, as the user wrote it.
    pub key: String,
    /// The keys that take precedence over the option. If the list is empty, nothing reads the option.
    pub winners: Vec<String>,
}

impl IgnoredOption {
    /// Finds all `options` that have no effect. The configuration must be valid.
    #[must_use]
    pub fn all(file: &ModelFile, variant: Option<&str>, options: &[Override]) -> Vec<Self> {
        let ignored = |index| IgnoredOption::at(file, variant, options, index, None, false);
        (0..options.len()).filter_map(ignored).collect()
    }

    /// Finds the `options` that [cannot be obeyed](IgnoredOption::is_overruled), because a different key takes precedence.
    #[must_use]
    pub fn overruled(file: &ModelFile, variant: Option<&str>, options: &[Override]) -> Vec<Self> {
        let ignored = |index| IgnoredOption::at(file, variant, options, index, None, true);
        let all = (0..options.len()).filter_map(ignored);
        all.filter(IgnoredOption::is_overruled).collect()
    }

    /// An omission for each fault that a variant sets without effect, because a more specific key takes precedence.
    #[must_use]
    pub fn of_variant(file: &ModelFile, variant: &Variant) -> Vec<SpecError> {
        let find = || Self::overruled_faults(file, variant);
        variant.overruled.get_or_init(find).clone()
    }

    fn overruled_faults(file: &ModelFile, variant: &Variant) -> Vec<SpecError> {
        let is_about_fault = |key: &str| is_fault(key) || matches!(key, "pause" | "drift");
        let options = Vec::from_iter(variant.settings.iter().map(Override::of_entry));
        let faults = (0..options.len()).filter(|index| is_about_fault(options[*index].key()));
        let omission = |index| {
            let option = IgnoredOption::at(file, None, &options, index, None, true)
                .filter(IgnoredOption::is_overruled)?;
            let error = SpecError::at(
                &variant.settings[index].key_place,
                option.summary(),
                "this setting does not change anything",
            );
            Some(error.help([option.way_out()]))
        };
        faults.filter_map(omission).collect()
    }

    /// Whether the option cannot be obeyed, because a different key takes precedence. This is false for an option that is only
    /// repeated, or that nothing reads.
    #[must_use]
    pub fn is_overruled(&self) -> bool {
        self.winners.iter().any(|winner| *winner != self.key)
    }

    /// The error to report for an option that is overruled.
    #[must_use]
    pub fn error(&self) -> SpecError {
        SpecError::new(self.summary()).help([self.way_out()])
    }

    /// Checks that the values of an option make a difference. The two configurations of a pair have two different values of that
    /// option, which is the last option in each list.
    ///
    /// # Errors
    /// If no pair makes a difference, and another key takes precedence over the option.
    pub fn refuse(
        file: &ModelFile,
        variant: Option<&str>,
        pairs: &[[Vec<Override>; 2]],
    ) -> Result<(), SpecError> {
        let ignored = |pair: &[Vec<Override>; 2]| {
            let [one, other] = pair;
            let mut both = [(one, other), (other, one)].into_iter();
            both.find_map(|(own, other)| {
                IgnoredOption::at(file, variant, own, own.len() - 1, Some(other), false)
            })
        };
        match pairs
            .iter()
            .map(ignored)
            .collect::<Option<Vec<_>>>()
            .as_deref()
        {
            // Without a winner, a value between the two may still matter.
            Some([first, ..]) if !first.winners.is_empty() => Err(first.error()),
            _ => Ok(()),
        }
    }

    /// Finds out whether the option at `index` has no effect.
    ///
    /// The model is compared with the model of `baseline`, or else with the model without the option. That comparison takes time. If
    /// `needs_winner` is set, an option without a winner gives `None` before any model is built.
    fn at(
        file: &ModelFile,
        variant: Option<&str>,
        options: &[Override],
        index: usize,
        baseline: Option<&[Override]>,
        needs_winner: bool,
    ) -> Option<Self> {
        let option = &options[index];
        // `only-fault` is meant to replace the other keys.
        (!options.iter().any(|other| other.key() == SingleFault::KEY)).then_some(())?;
        let ignored = |winners| {
            Some(IgnoredOption {
                key: option.key().to_owned(),
                winners,
            })
        };
        // `pause` also implies a count, which is not what the user is after.
        let mut later = options[index + 1..].iter().map(Override::key);
        if option.key() == "pause"
            && let Some(length) = later.find(|key| *key == "adversary.pauses.length")
        {
            return ignored(vec![length.to_owned()]);
        }
        let others = [&options[..index], &options[index + 1..]].concat();
        let (with, without) = (
            file.changed(variant, options).ok()?,
            file.changed(variant, &others).ok()?,
        );
        let settings = Settings::of(&with);
        let changes = Settings::of(&without).changes_to(&settings);
        if changes.is_empty() {
            // Find the later option that overwrites this option: moving this option behind it would have an effect.
            for later in index..others.len() {
                let mut moved = others.clone();
                moved.insert(later + 1, option.clone());
                if file.settings(variant, &moved).ok().as_ref() != Some(&settings) {
                    return ignored(vec![others[later].key().to_owned()]);
                }
            }
        }
        // An option can change several keys, such as the count and the length of the pauses.
        let has_no_rival = |key: &&str| !is_fault(key) || rival_keys(&with, key).is_empty();
        let keys = changes.iter().map(|change| &*change.key);
        let changed = keys.min_by_key(has_no_rival).unwrap_or(option.key());
        let parameter = with.get("parameter").and_then(|all| all.get(changed));
        let winners = if is_fault(changed) {
            Some(rival_keys(&with, changed)).filter(|keys| !keys.is_empty())?
        } else if let Some(expiry) = disabled_expiry(&with, changed) {
            // A user who has turned expiry off does not count on the lease.
            let is_chosen = options.iter().any(|other| expiry.ends_with(other.key()));
            Vec::from_iter((!is_chosen).then_some(expiry))
        } else {
            parameter.filter(|_| !changes.is_empty())?;
            replaced_uses(&file.changed(None, &[]).ok()?, &settings, changed)
        };
        if needs_winner && winners.is_empty() {
            return None;
        }
        let agree = |one: &[Override], other: &[Override]| {
            let models = file
                .model(variant, one)
                .ok()
                .zip(file.model(variant, other).ok());
            models.is_some_and(|(one, other)| is_same(&one, &other))
        };
        // A flag can name a circumstance, such as a pooler, that another option is meant to cure.
        let is_flag = parameter
            .is_some_and(|node| matches!(node.get("value").unwrap_or(node).value, Value::Flag(_)));
        let is_cured = || is_flag && winners.is_empty() && !agree(&options[index..=index], &[]);
        let others = baseline.unwrap_or(&others);
        // A parameter can matter only in a row of the storage's table, such as that for a restart.
        let changes_row = |(word, _): &(&str, SingleFault)| {
            let row = [Override::new(SingleFault::KEY, word)];
            let [one, other] = [options, others].map(|own| [own, &row].concat());
            file.model(variant, &one).is_ok() && !agree(&one, &other)
        };
        let has_table = winners.is_empty() && storage::chosen(&with).is_some();
        let has_no_effect = agree(options, others)
            && !is_cured()
            && !(has_table && SingleFault::ROWS.iter().any(changes_row));
        ignored(winners).filter(|_| has_no_effect)
    }

    /// "`pause` has NO EFFECT, because `adversary.worker.pauses` takes precedence".
    #[must_use]
    pub fn summary(&self) -> String {
        let reason = match &self.winners[..] {
            [] => "nothing in this configuration depends on it".to_owned(),
            [winner] => format!("`{winner}` takes precedence"),
            winners => format!("{} take precedence", listed(winners, "and")),
        };
        format!("`{}` has NO EFFECT, because {reason}", self.key)
    }

    fn way_out(&self) -> String {
        match self.winners.first() {
            Some(winner) => format!("use `{winner}` instead"),
            None => "leave it out, or choose a variant that uses it".to_owned(),
        }
    }

    /// Adds its warning to a model of this file.
    pub fn warn(&self, origin: &str, model: &mut Model) {
        let message = format!("{}; {}", self.summary(), self.way_out());
        model.warnings.push(Warning {
            origin: origin.to_owned(),
            line: 1,
            column: 1,
            message,
        });
    }
}

/// Whether two models would be checked in the same way.
fn is_same(one: &Model, other: &Model) -> bool {
    // A timed program lists even the durations of the faults that apply to nobody.
    let has_same_faults = one.line == other.line && one.parameters == other.parameters;
    (one.program == other.program || one.program.timing.is_some() && has_same_faults)
        && one.accepted == other.accepted
        && one.broken_limits.len() == other.broken_limits.len()
        && one.rounded == other.rounded
}

/// For the `ttl` of a lock from the library, the key that keeps its leases from expiring.
fn disabled_expiry(root: &Node, key: &str) -> Option<String> {
    let expiry = format!("{}.expiry", key.strip_suffix(".ttl")?);
    let mut all = leaves(root).into_iter();
    all.any(|(other, node)| other == expiry && node.text() == Some("never"))
        .then_some(expiry)
}

/// The keys that set the same fault to another value for some of the same targets, as
/// `network.lock.loss` does for `network.loss`.
fn rival_keys(root: &Node, key: &str) -> Vec<String> {
    // `rate` and `drift` are two ways to set the same fault of a clock.
    let parts = Vec::from_iter(
        key.split('.')
            .map(|part| if part == "rate" { "drift" } else { part }),
    );
    let all = leaves(root);
    let own = all
        .iter()
        .find(|(other, _)| other == key)
        .map(|(_, node)| Meaning::of(node));
    let is_type = |name: &str| {
        root.entries_of("client")
            .iter()
            .any(|kind| kind.key == name)
    };
    let rival = |name: &String, node: &Node| {
        let other = Vec::from_iter(name.split('.'));
        // `shared` counts the leading parts that the two keys have in common, and `next` is this key's first part after them.
        let shared = parts
            .iter()
            .zip(&other)
            .take_while(|(own, other)| own == other)
            .count();
        let next = *parts.get(shared)?;
        // A key in another table, or with the same value, is not a rival. The exception is a client with `pausable = false`, which
        // takes precedence over a key for pauses.
        if shared == 0 || Some(Meaning::of(node)) == own {
            let is_exempt = parts.contains(&"pauses")
                && name.ends_with(".pausable")
                && matches!(node.value, Value::Flag(false));
            return is_exempt.then(|| name.clone());
        }
        let is_same = |part: &&str| part.ends_with(next) || (next, *part) == ("drift", "rate");
        // The other key is narrower if it has `next` too, behind the name of a target. It is broader if it omits a part of this key.
        // The result is the other key up to the part at which the two keys agree again.
        let narrower = other[shared..]
            .iter()
            .position(is_same)
            .map(|offset| shared + offset);
        // The rule of a service or a type of client still applies beside a narrower rule.
        let at = shared + usize::from(is_type(other.get(shared)?) && !is_type(next));
        let broader = parts[shared..]
            .contains(other.get(at).unwrap_or(&""))
            .then_some(at);
        Some(other[..=narrower.or(broader)?].join("."))
    };
    let mut keys = Vec::from_iter(all.iter().filter_map(|(name, node)| rival(name, node)));
    keys.dedup();
    keys
}

/// The keys that the file computes from a parameter, and that a variant or an option has replaced.
fn replaced_uses(file: &Node, settings: &Settings, parameter: &str) -> Vec<String> {
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '-';
    let changes = Settings::of(file).changes_to(settings);
    let replaced = leaves(file).into_iter().filter(|(key, node)| {
        changes.iter().any(|change| change.key == *key)
            && node
                .value
                .written()
                .split(is_separator)
                .any(|word| word == parameter)
    });
    replaced.map(|(key, _)| key).collect()
}
