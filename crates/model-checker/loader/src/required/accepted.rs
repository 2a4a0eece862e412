//! Reads the `accept` key, which lists the properties whose violations do not fail a check.
//!
//! An item of the list is either the name of a property, or a table whose `properties` are accepted
//! only `when` the model has certain settings. The *layer* of a key is its precedence: a variant
//! overrides the model, and the command line overrides a variant.

use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_document::{Errors, SpecError};
use fencepost_semantics::property::PropertyId;

use crate::common_keys::{ACCEPT_WHEN, FENCING};
use crate::{Fencing, Model, Properties, Settings, Storage, form};

const NAMES: &str = "properties such as `\"stale-overwrite\"`";

impl Model {
    /// Applies the `accept` key of the document. This key cannot accept the properties that the
    /// model's `--storage` requires.
    pub(crate) fn with_accepted(mut self, root: &Node) -> Result<Model, SpecError> {
        self.accepted = listed(root, &self, self.listed_requirements(), self.storage)?;
        Ok(self)
    }
}

/// The properties of the key `accept`, as far as it applies to this configuration.
pub(crate) fn listed(
    root: &Node,
    subject: &dyn Properties,
    required: &[PropertyId],
    storage: Option<Storage>,
) -> Result<Vec<PropertyId>, SpecError> {
    let mut accepted = Vec::new();
    let Some(entry) = root.entry("accept") else {
        return Ok(accepted);
    };
    let layer = |key| root.get(key).map(|list| list.place.layer());
    for item in field(&entry.node).list(NAMES)? {
        let (mut names, mut applies) = (std::slice::from_ref(item), true);
        if item.table().is_some() {
            let mut errors = Errors::default();
            let fields = errors.fields("accept", "model", item, ACCEPT_WHEN);
            let fields = errors.unless(|| fields).map_err(crate::first)?;
            let fields = fields.ok_or_else(|| field(item).must_be("a table"))?;
            names = fields.required("properties")?.list(NAMES)?;
            applies = storage.is_none() && has_settings(root, &fields.required("when")?)?;
        }
        for name in names {
            let id = super::named(subject, &field(name))?;
            let mut of_storage = storage.iter().flat_map(|storage| storage.required());
            // A required property is accepted only if `accept` comes from a higher layer than
            // `require`, that is, from a variant or an option. An item with `when` never accepts a
            // required property.
            let is_required = required.contains(&id)
                && (item.table().is_some() || layer("require") >= layer("accept"));
            if applies && !is_required && of_storage.all(|required| id != required.into()) {
                accepted.push(id);
            }
        }
    }
    if !required.is_empty() && required.iter().all(|id| accepted.contains(id)) {
        let title = "every required property is also accepted";
        let error = SpecError::at(&entry.node.place, title, "the check could never fail");
        return Err(error.help(["name each property in `accept` or in `require`, not in both"]));
    }
    Ok(accepted)
}

/// Whether the model already has the settings in `when`. This is tested by applying them to a copy,
/// which must then be unchanged.
fn has_settings(root: &Node, when: &Field<'_>) -> Result<bool, SpecError> {
    if when.node.entries().is_empty() {
        return Err(when.must_be("a table of settings, such as `{ fencing = \"cas\" }`"));
    }
    let mut changed = root.clone();
    for setting in when.node.entries() {
        form::apply(&mut changed, setting, setting.key_place.layer())?;
    }
    let rule = |root: &Node| Fencing::named(root.get("resource")?.get("fencing")?.text()?);
    let changes = Settings::of(root).changes_to(&Settings::of(&changed));
    // A fencing rule of the short form can have two names (`on` and `writes`), so a change of only
    // the name does not count.
    Ok(changes
        .iter()
        .all(|change| change.key == FENCING && rule(root) == rule(&changed)))
}

fn field(node: &Node) -> Field<'_> {
    Field {
        path: "accept".into(),
        node,
    }
}
