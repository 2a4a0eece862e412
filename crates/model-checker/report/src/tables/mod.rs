//! The tables of properties, variants and faults.

pub(crate) mod fault_table;
pub(crate) mod harm_table;
pub(crate) mod property_table;
pub(crate) mod symbol_table;
pub(crate) mod variant_list;
pub(crate) mod variant_table;
