//! Built-in service components that models include with `use = "library/store"`.
//!
//! A *component* is a file of model code in the directory `library/`, together with the parameters that it takes. A *fencing rule*
//! is the check by which a store rejects the writes of a client that has lost the lock.

use fencepost_document::SourceText;

use crate::code::Source;
use crate::fencing::Fencing;
use crate::key::{Key, key, number_or_expression, words};
use crate::origin::BUILT_IN;

/// The largest number that a parameter of the library takes.
pub(super) const MAX_PARAMETER: u16 = 10_000;

#[derive(Debug)]
pub(super) struct Component {
    pub name: &'static str,
    pub code: &'static str,
    pub parameters: &'static [ComponentParameter],
    /// The component's fencing rule, if the rule is fixed instead of being set by a parameter.
    pub fencing: Option<Fencing>,
}

#[derive(Debug)]
pub(super) struct ComponentParameter {
    pub key: Key,
    /// The allowed words; empty for a number.
    pub one_of: &'static [&'static str],
    /// `None` if the parameter is required. [`TTL`] is required only if leases expire.
    pub default: Option<&'static str>,
}

impl ComponentParameter {
    pub(super) fn is_always_required(&self) -> bool {
        self.default.is_none() && self.key.name != TTL.key.name
    }
}

pub(super) const TTL: ComponentParameter = ComponentParameter {
    key: key("ttl", "10")
        .about("The length of a lease. Not needed with `expiry = \"never\"`.")
        .takes(|| number_or_expression(&(0..=MAX_PARAMETER))),
    one_of: &[],
    default: None,
};

pub(super) const EXPIRY: ComponentParameter = ComponentParameter {
    key: key("expiry", r#""clock""#)
        .about("`clock` (default) or `never`.")
        .takes(words),
    one_of: &["clock", "never"],
    default: Some("clock"),
};

/// The parameter `fencing`, which allows the rules in `one_of`. An editor inserts `example` if the key is missing, so the example
/// is never `"off"`.
const fn fencing(example: &'static str, one_of: &'static [&'static str]) -> ComponentParameter {
    ComponentParameter {
        key: key("fencing", example)
            .about("The rule by which the store rejects writes.")
            .takes(words),
        one_of,
        default: None,
    }
}

macro_rules! component {
    ($name:literal, $parameters:expr, $fencing:expr) => {
        Component {
            name: concat!("library/", $name),
            code: include_str!(concat!("../library/", $name, ".lock")),
            parameters: $parameters,
            fencing: $fencing,
        }
    };
}

pub(super) const LOCK: &Component = &component!("lock", &[TTL, EXPIRY], None);
pub(super) const STORE: &Component = &component!(
    "store",
    &[fencing(r#""on""#, &["off", "on", "reads", "strict"])],
    None
);
pub(super) const VERSIONED_STORE: &Component =
    &component!("versioned-store", &[], Some(Fencing::Cas));
pub(super) const LOCK_AND_STORE: &Component =
    &component!("lock-and-store", &[TTL, EXPIRY], Some(Fencing::Owner));
pub(super) const ASKING_STORE: &Component = &component!("asking-store", &[], Some(Fencing::Ask));

pub(super) const SQL: &Component = &component!(
    "sql",
    &[fencing(
        r#""cas""#,
        &["off", "cas", "reads", "issued", "on"]
    )],
    None
);
pub(super) const S3: &Component = &component!(
    "s3",
    &[fencing(
        r#""if-match""#,
        &["off", "if-match", "if-match-nonce"]
    )],
    None
);
pub(super) const API: &Component = &component!(
    "api",
    &[fencing(r#""idempotency-key""#, &["off", "idempotency-key"])],
    None
);

pub(super) const COMPONENTS: [&Component; 8] = [
    LOCK,
    STORE,
    VERSIONED_STORE,
    LOCK_AND_STORE,
    ASKING_STORE,
    SQL,
    S3,
    API,
];

/// Code templates for the steps of short-form clients.
pub(super) const STEPS: &str = include_str!("../library/steps.lock");

impl Component {
    pub(super) fn named(name: &str) -> Option<&'static Component> {
        COMPONENTS
            .into_iter()
            .find(|component| component.name == name)
    }

    pub(super) fn source(&self) -> Source {
        let text = SourceText::file(format!("models/{}.lock{BUILT_IN}", self.name), self.code);
        let mut source = Source::whole(&text);
        source.command = Some(format!("fencepost models {}", self.name).into());
        source
    }
}

/// The code of a component, such as `library/lock`.
#[must_use]
pub fn library_code(name: &str) -> Option<&'static str> {
    Component::named(name).map(|it| it.code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn components_parse_and_document_their_parameters() {
        for component in COMPONENTS {
            let (_, errors) = fencepost_language::parse(component.code);
            assert_eq!(errors, [], "{}", component.name);
            for wanted in component.parameters {
                let name = wanted.key.name;
                assert!(
                    component.code.contains(&format!("#     {name}")),
                    "{} says nothing about {name}",
                    component.name
                );
            }
        }
    }
}
