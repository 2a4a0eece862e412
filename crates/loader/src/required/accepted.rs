//! The `accept` key: the violations that do not fail a check.

use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_document::{Errors, SpecError};
use fencepost_semantics::property::PropertyId;

use crate::common_keys::{ACCEPT_WHEN, FENCING};
use crate::{Fencing, Model, Settings, form};

const NAMES: &str = "properties such as `\"stale-overwrite\"`";

impl Model {
    /// Applies the `accept` key of the document. A storage keeps its own requirements.
    pub(crate) fn with_accepted(mut self, root: &Node) -> Result<Model, SpecError> {
        let Some(entry) = root.entry("accept") else {
            return Ok(self);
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
                applies = self.storage.is_none() && has_settings(root, &fields.required("when")?)?;
            }
            for name in names {
                let id = PropertyId::from_name(field(name).text()?).in_program(&self.program);
                self.check_name(id, |title| {
                    SpecError::at(&name.place, title, "unknown property")
                })?;
                let mut of_storage = self.storage.iter().flat_map(|storage| storage.required());
                // Only a variant or an option can accept what the file requires.
                let is_required = self.listed_requirements().contains(&id)
                    && (item.table().is_some() || layer("require") >= layer("accept"));
                if applies && !is_required && of_storage.all(|required| id != required.into()) {
                    self.accepted.push(id);
                }
            }
        }
        let required = self.listed_requirements();
        if !required.is_empty() && required.iter().all(|id| self.accepted.contains(id)) {
            let title = "every required property is accepted";
            let error = SpecError::at(&entry.node.place, title, "every check would pass");
            return Err(error.help(["name each property in `accept` or in `require`, not in both"]));
        }
        Ok(self)
    }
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
