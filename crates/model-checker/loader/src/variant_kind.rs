//! The `kind` of a variant, which is a named set of settings in a model file.

/// How a variant relates to the system that the model describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum VariantKind {
    /// The system as released, with no option beyond what turns the lock on.
    AsShipped,
    /// The system as released, with other options or added application code.
    Configurable,
    /// An earlier release.
    Historical,
    /// A repair or a defect that no release has.
    Hypothetical,
}

impl VariantKind {
    pub(super) const ALL: [VariantKind; 4] = [
        VariantKind::AsShipped,
        VariantKind::Configurable,
        VariantKind::Historical,
        VariantKind::Hypothetical,
    ];

    /// The value of the `kind` key.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            VariantKind::AsShipped => "as-shipped",
            VariantKind::Configurable => "configurable",
            VariantKind::Historical => "historical",
            VariantKind::Hypothetical => "hypothetical",
        }
    }

    /// Whether a user of the system's current release can run a variant of this kind.
    #[must_use]
    pub fn is_available(self) -> bool {
        matches!(self, VariantKind::AsShipped | VariantKind::Configurable)
    }
}
