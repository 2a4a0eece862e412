//! Questions about composite types.

use crate::program::Type;

/// Whether a type or one of its parts passes a test.
pub fn contains(ty: &Type, test: &dyn Fn(&Type) -> bool) -> bool {
    test(ty)
        || match ty {
            Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => {
                contains(member, test)
            }
            Type::Record(fields) => fields.iter().any(|(_, ty)| contains(ty, test)),
            _ => false,
        }
}
