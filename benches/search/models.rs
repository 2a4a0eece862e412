//! The catalogue configurations that are measured.

use std::fmt;

use fencepost::catalogue;
use fencepost_loader::{Model, ModelFile, Override};
use fencepost_semantics::property::{Property, PropertySet};

use crate::Fallible;

/// Searched for the two properties of [`safety`].
pub(crate) const SAFETY: [&str; 10] = [
    "redis-single as-documented ttl=200",
    "redis-single as-documented ttl=400",
    "redis-single as-documented ttl=10 client.worker.copies=3",
    "redlock as-specified client.worker.copies=3",
    "etcd-mutex pauses ttl=12",
    "zookeeper pauses session=12",
    "chubby pauses lease=4 client.worker.copies=3",
    "kubernetes-lease pauses lease-duration=60 renew-deadline=40 retry-period=2",
    "kubernetes-lease as-documented lease-duration=6 client.candidate.copies=3",
    "kubernetes-lease pauses lease-duration=6 client.candidate.copies=3",
];

/// Also searched for all properties.
pub(crate) const ALL_PROPERTIES: [&str; 3] = [
    "redis-single as-documented ttl=40",
    "etcd-mutex pauses ttl=6",
    "kubernetes-lease pauses lease-duration=15 renew-deadline=10 retry-period=2",
];

pub(crate) fn safety() -> PropertySet {
    [Property::GrantOverlap, Property::DoubleGrant]
        .into_iter()
        .collect()
}

/// The first variant of each system, and one with pauses.
pub(crate) fn with_three_clients() -> Fallible<Vec<String>> {
    let mut all = Vec::new();
    let is_system = |file: &ModelFile| {
        file.origin
            .starts_with(&format!("models/{}.toml", file.name))
            && !file.is_short()
    };
    for file in catalogue::models().into_iter().filter(is_system) {
        let program = file
            .program(None, &[])
            .map_err(|errors| errors[0].to_string())?;
        let (variant, kind) = (&file.variants[0].name, &program.kinds[0].name);
        all.push(format!("{} {variant} client.{kind}.copies=3", file.name));
    }
    all.push("kubernetes-lease pauses client.candidate.copies=3".to_string());
    Ok(all)
}

/// A model, a variant and settings, separated by spaces.
#[derive(Clone, Copy)]
pub(crate) struct Configuration<'a>(pub(crate) &'a str);

impl Configuration<'_> {
    pub(crate) fn load(self) -> Fallible<Model> {
        let mut words = self.0.split(' ');
        let file = words
            .next()
            .and_then(catalogue::get)
            .ok_or("unknown model")?;
        let variant = words.next();
        let settings: Result<Vec<_>, _> = words.map(Override::parse).collect();
        let model = file.model(variant, &settings.map_err(|error| error.to_string())?);
        Ok(model.map_err(|errors| errors[0].to_string())?)
    }
}

impl fmt::Display for Configuration<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}`", self.0)
    }
}
