//! The `accept` key: the violations that do not fail a check.

use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_document::{Errors, SpecError};
use fencepost_semantics::property::PropertyId;

use crate::common_keys::{ACCEPT_WHEN, FENCING};
use crate::{Fencing, Model, Properties, Settings, Storage, form};

const NAMES: &str = "properties such as `\"stale-overwrite\"`";

impl Model {
    /// Applies the `accept` key of the document. A storage keeps its own requirements.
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
            // Only a variant or an option can accept what the file requires.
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

/// Whether setting them would change nothing.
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
    // A rule of the short form can have two names.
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
