//! The key `seeded-fault`, which puts a deliberate bug into a model, so that a user can see that
//! Fencepost finds the bug.
//!
//! A short-form model has only settings, and is *expanded* to code from the built-in library. Each
//! bug is a textual patch to that code. In the code, `bar` is the highest fencing token that the
//! store has seen, `raise` increments a counter, and `refuse` rejects a request.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SeededFault {
    pub name: &'static str,
    /// Pairs of a text in the expanded model and its replacement. A model that does not contain the
    /// text is unaffected, because it does not have the mechanism. An example is a store that does
    /// not compare tokens.
    patches: &'static [(&'static str, &'static str)],
}

impl SeededFault {
    pub(crate) const ALL: [SeededFault; 9] = [
        SeededFault {
            name: "server-ignores-lease",
            patches: &[("  refuse unless owner is nobody\n", "")],
        },
        SeededFault {
            name: "server-ignores-expiry",
            patches: &[("caller for ttl", "caller promised ttl")],
        },
        SeededFault {
            name: "server-repeats-token",
            patches: &[
                ("  last: counter", "  has-counted: yes/no\n  last: counter"),
                (
                    "  raise last\n",
                    "  if not has-counted\n    raise last\n  has-counted = yes\n",
                ),
            ],
        },
        SeededFault {
            name: "server-releases-anyones",
            patches: &[(
                "# ignored unless the caller holds the lock\n  if owner is caller\n    owner",
                "# does not check the caller\n  owner",
            )],
        },
        SeededFault {
            name: "quorum-of-one",
            patches: &[("= \"majority\"", "= 1"), ("from majority", "from any")],
        },
        // The denied client continues with the latest token in the same step. A step has only one call,
        // so the denial itself carries the token.
        SeededFault {
            name: "client-ignores-denial",
            patches: &[(
                "  refuse unless owner is nobody\n",
                "  if owner is not nobody\n    return last # denied, but the client continues\n",
            )],
        },
        SeededFault {
            name: "resource-forgets-bar",
            patches: &[("bar = token", "bar = bar # not raised")],
        },
        SeededFault {
            name: "resource-read-keeps-bar",
            patches: &[("    bar = token\n  read value", "  read value")],
        },
        SeededFault {
            name: "resource-refuses-equal",
            patches: &[
                (
                    "is reads\n    refuse if token <",
                    "is reads\n    refuse if token <=",
                ),
                (
                    "else if fencing is not off\n    refuse if token <",
                    "else if fencing is not off\n    refuse if token <=",
                ),
            ],
        },
    ];

    /// Inserts the defect into the service and client tables of an expanded model.
    pub(super) fn apply(self, tables: String) -> String {
        self.patches
            .iter()
            .fold(tables, |text, (from, to)| text.replace(from, to))
    }
}

#[cfg(test)]
mod tests {
    use super::SeededFault;
    use fencepost_test_support::catalogue;

    #[test]
    fn every_patch_matches_the_library() {
        let text = crate::ModelFile::parse("study-guide", catalogue::text("study-guide"))
            .unwrap()
            .expanded(None, &[])
            .unwrap();
        for fault in SeededFault::ALL {
            for (from, _) in fault.patches {
                assert!(text.contains(from), "{}: {from}", fault.name);
            }
        }
    }
}
