//! Replaces the versions of protected values by counters. A *protected value* is a `data` variable of a service, and its version
//! changes with every write, like a version column in SQL.
//!
//! A version is normally one bit: current or outdated. That is exact as long as versions are only compared with
//! the current one. Otherwise they are lowered to counters that every write raises.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;

use crate::program::{
    Base, ClassId, CounterClass, DataId, DataPlace, Domain, Expr, Instruction, Literal, PathStep,
    Place, Program, Type, Variable,
};
use crate::syntax::ast::Span;
use crate::transform::rewrite::Part;

/// The hidden variables of one `data` field.
struct Counters {
    class: ClassId,
    /// A counter of the writes to all entries on all servers. It is therefore always the highest counter of its class.
    writes: Base,
    /// The indices of the field, if it is a table.
    entries: Option<Domain>,
    /// For each entry, the count at its last write.
    versions: Base,
}

impl Program {
    /// The `data` variables whose versions are taken, by their first value.
    pub(crate) fn versioned_data(&mut self) -> BTreeMap<DataId, DataPlace> {
        let mut fields = BTreeMap::new();
        self.rewrite(&mut |part| {
            if let Part::Expr(Expr::VersionOf(data)) = part {
                fields.insert(data.first, data.clone());
            }
        });
        fields
    }

    /// Replaces every version by a counter. If some code becomes too long, the error has the index of its source and the span of
    /// the line.
    pub(crate) fn count_versions(&mut self) -> Result<(), (u16, Span)> {
        let counters: BTreeMap<DataId, Counters> = self
            .versioned_data()
            .iter()
            .map(|(first, data)| (*first, Counters::declare(self, data)))
            .into_map();
        self.rewrite(&mut |part| match part {
            Part::Type(ty) => {
                if let Type::Version(first) = ty
                    && let Some(counters) = counters.get(first)
                {
                    *ty = Type::Counter(counters.class);
                }
            }
            Part::Expr(expr) => {
                if let Expr::VersionOf(data) = expr {
                    *expr = Expr::Load(counters[&data.first].version(data));
                }
            }
        });
        for code in &mut self.codes {
            code.insert_before(|_, line| match line {
                Instruction::Write(data, _) => counters
                    .get(&data.first)
                    .map_or(Vec::new(), |it| it.raise(data)),
                _ => Vec::new(),
            })
            .map_err(|span| (code.source, span))?;
        }
        Ok(())
    }
}

impl Counters {
    fn declare(program: &mut Program, data: &DataPlace) -> Counters {
        let field = &program.data[data.first];
        let class = u8::try_from(program.classes.len())
            .map(ClassId)
            .expect("the number of counters is limited");
        let name = field.name.rsplit('.').next().unwrap_or_default();
        let name = name.split('[').next().unwrap_or_default();
        program.classes.push(CounterClass {
            members: vec![format!("version of {name}")],
            ranks: true,
            bound: u16::MAX,
        });
        let add = |to: &mut Vec<Variable>, what: &str, ty: Type, initial: Literal| {
            to.push(Variable {
                name: format!("{what} {name}"),
                ty,
                initial,
                survives: true,
            });
            u16::try_from(to.len() - 1).expect("the number of variables is limited")
        };
        let service = &mut program.services[field.service];
        let entries = service
            .state
            .iter()
            .chain(&service.shared)
            .find_map(|it| match &it.ty {
                Type::Table(domain, of) if **of == Type::Data(data.first) => Some(match domain {
                    // The index of a `DataPlace` counts from 0.
                    Domain::Number(low, high) => Domain::Number(0, high - low),
                    other => other.clone(),
                }),
                _ => None,
            })
            // Several indices are combined into one number.
            .or_else(|| {
                data.index
                    .as_ref()
                    .map(|_| Domain::Number(0, i32::from(data.count) - 1))
            });
        let counter = Type::Counter(class);
        let writes = Base::Shared(add(
            &mut service.shared,
            "writes to",
            counter.clone(),
            Literal::Lowest,
        ));
        let (ty, initial) = match &entries {
            Some(entries) => (
                Type::Table(entries.clone(), Box::new(counter)),
                Literal::Each(Box::new(Literal::Lowest)),
            ),
            None => (counter, Literal::Lowest),
        };
        let versions = if data.of_each_server {
            Base::Server(add(&mut service.state, "version of", ty, initial))
        } else {
            Base::Shared(add(&mut service.shared, "version of", ty, initial))
        };
        Counters {
            class,
            writes,
            entries,
            versions,
        }
    }

    fn version(&self, data: &DataPlace) -> Place {
        let index = data.index.as_deref().zip(self.entries.clone());
        let index = index.map(|(index, entries)| PathStep::Index(index.clone(), entries));
        Place {
            base: self.versions,
            path: index.into_iter().collect(),
            ty: Type::Counter(self.class),
        }
    }

    fn raise(&self, data: &DataPlace) -> Vec<Instruction> {
        let writes = Place {
            base: self.writes,
            path: Vec::new(),
            ty: Type::Counter(self.class),
        };
        vec![
            Instruction::Raise(writes.clone()),
            Instruction::Set(self.version(data), Expr::Load(writes)),
        ]
    }
}
