"""Prints Rust code that compiles only while a release's public API is intact.

Usage: generate.py DIRECTORY_OF_RUSTDOC_JSON [EARLIER_OUTPUT...]. See docs/internals/testing.md.
"""

import json
import re
import sys
from pathlib import Path

from rustdoc import exports, load, tagged

IGNORED_TRAITS = {"Drop", "Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}
PRELUDE = set(
    "Box Clone Copy Default Eq Fn FnMut FnOnce From Into IntoIterator Iterator Option Ord "
    "PartialEq PartialOrd Result Send Sized String Sync Unpin Vec".split()
)

DOCS = Path(sys.argv[1])
VERSION = json.loads((DOCS / "fencepost.json").read_text())["crate_version"]
ITEMS = load(DOCS)
item = ITEMS.__getitem__


def public_paths():
    """Maps each item to its public paths, shortest first."""
    paths = {}
    for export in exports(ITEMS):
        paths.setdefault(export.key, []).append(export.path)
    return paths


PATHS = public_paths()


def name_of(key):
    if key in PATHS:
        return PATHS[key][0]
    _, crate, *modules, name = key
    if crate.startswith("fencepost"):
        return "_"  # It appears in a public item but has no public path.
    if crate == "stateright" and modules[:1] == ["actor"]:
        return f"stateright::actor::{name}"
    if crate not in ("core", "alloc", "std"):
        return f"{crate.removesuffix('_core').removesuffix('_builder')}::{name}"
    if name in PRELUDE and modules[0] not in ("fmt", "io"):
        return name
    return "::".join(["std", *modules[: 2 if "atomic" in modules else 1], name])


def is_inferred(code):
    """Whether the code has a `_` type, which cannot appear in a signature."""
    return re.search(r"(?<!')\b_\b", code) is not None


def angled(parts):
    return f"<{', '.join(parts)}>" if parts else ""


def types(values):
    return ", ".join(map(type_of, values))


def returns(signature):
    return f" -> {type_of(signature['output'])}" if signature["output"] else ""


def alias_of(path):
    """The public alias for an instance of a generic type that has no public path itself."""

    def arguments(it):
        return [type_of(arg["type"]) for arg in tagged(it["args"])[1]["args"]] if it["args"] else []

    for key, paths in PATHS.items():
        target = item(key)["inner"].get("type_alias", {}).get("type", {}).get("resolved_path")
        if target and target["args"] and target["id"] == path["id"] and arguments(target) == arguments(path):
            return paths[0]
    return None


def path_of(path):
    name = name_of(path["id"])
    if name == "_":
        return alias_of(path) or name
    if not path["args"]:
        return name
    kind, args = tagged(path["args"])
    if kind == "parenthesized":
        return f"{name}({types(args['inputs'])}){returns(args)}"
    parts = [arg.get("lifetime") or type_of(arg["type"]) for arg in args["args"]]
    for it in args["constraints"]:
        match tagged(it["binding"]):
            case "equality", value:
                parts.append(f"{it['name']} = {type_of(value['type'])}")
            case _, required:
                parts.append(f"{it['name']}: {bounds(required)}")
    return name + angled(parts)


def bound_of(bound):
    match tagged(bound):
        case "trait_bound", it:
            return "?" * (it["modifier"] == "maybe") + path_of(it["trait"])
        case "use", captures:
            return f"use<{', '.join(tagged(it)[1] for it in captures)}>"
    return bound["outlives"]


def bounds(values):
    return " + ".join(map(bound_of, values))


def type_of(value):
    match tagged(value):
        case "resolved_path", it:
            return path_of(it)
        case "generic" | "primitive", it:
            return it
        case "tuple", it:
            return f"({types(it)})"
        case "slice", it:
            return f"[{type_of(it)}]"
        case "array", it:
            return f"[{type_of(it['type'])}; {it['len']}]"
        case "borrowed_ref", it:
            target = type_of(it["type"])
            lifetime = f"{it['lifetime']} " if it["lifetime"] else ""
            target = f"({target})" if " + " in target else target
            return f"&{lifetime}{'mut ' * it['is_mutable']}{target}"
        case "impl_trait", it:
            return f"impl {bounds(it)}"
        case "dyn_trait", it:
            traits = [path_of(one["trait"]) for one in it["traits"]]
            return "_" if "_" in traits else "dyn " + " + ".join(traits)
        case "qualified_path", it:
            return f"{type_of(it['self_type'])}::{it['name']}"
        case "function_pointer", {"sig": it}:
            return f"fn({types(ty for _, ty in it['inputs'])}){returns(it)}"
    raise ValueError(f"unsupported type: {value}")


def header(name, owners, parameters="", result=""):
    """A function header with the generic parameters and bounds of all its owners."""
    names, clauses = [], []
    for owner in owners:
        for parameter in owner["generics"]["params"]:
            it = parameter["kind"].get("type", {})
            if not it.get("is_synthetic"):
                names.append(parameter["name"])
                if it.get("bounds"):
                    clauses.append(f"{parameter['name']}: {bounds(it['bounds'])}")
        for predicate in owner["generics"]["where_predicates"]:
            it = predicate["bound_predicate"]
            clauses.append(f"{type_of(it['type'])}: {bounds(it['bounds'])}")
    names, clauses = list(dict.fromkeys(names)), list(dict.fromkeys(clauses))
    names.sort(key=lambda it: not it.startswith("'"))
    where = f" where {', '.join(clauses)}" if clauses else ""
    return f"fn {name}{angled(names)}({parameters}){result}{where}"


def function(path, it, owners=()):
    """Forwards the released signature to the current function."""
    inputs = {name: type_of(ty) for name, (_, ty) in zip("abcdefghijkl", it["sig"]["inputs"], strict=False)}
    result = returns(it["sig"])
    if inputs and it["sig"]["inputs"][0][0] == "self" and re.match("&[^']", inputs["a"]):
        # A free function has no `self` from which to elide lifetimes.
        result, elided = re.subn("&(?!')", "&'s ", result.replace("'_", "'s"))
        if elided or re.search(r"'s\b", result):
            inputs["a"] = "&'s " + inputs["a"][1:]
            lifetime = {"params": [{"name": "'s", "kind": {}}], "where_predicates": []}
            owners = [{"generics": lifetime}, *owners]
    parameters = ", ".join(f"{name}: {ty}" for name, ty in inputs.items() if not is_inferred(ty))
    arguments = [f"any::<{ty}>()" if is_inferred(ty) else name for name, ty in inputs.items()]
    body = f"{path}({', '.join(arguments)})"
    if is_inferred(result):
        annotation = "_" if "impl " in result else result.removeprefix(" -> ")
        body, result = f"let _: {annotation} = {body};", ""
    head = "const " * it["header"]["is_const"] + header("f", [*owners, it], parameters, result)
    return f"{head} {{ {body} }}"


def arm(path, definition, shape):
    """A match arm that names every public field and checks its type."""
    kind, it = tagged(shape)
    fields = it if kind == "tuple" else it["fields"] if it else []
    is_open = None in fields or "non_exhaustive" in definition["attrs"]
    is_open |= isinstance(it, dict) and it["has_stripped_fields"]
    names, checks = [], ""
    for field in (item(key) for key in fields if key is not None):
        name = field["name"]
        binding = f"x{name}" if name.isdigit() else name
        names.append(name if name == binding else f"{name}: {binding}")
        checks += f"is::<{type_of(field['inner']['struct_field'])}>({binding}); "
    pattern = f"{path} {{ {', '.join(names + ['..'] * is_open)} }}" if it else path
    return f"{pattern} => {{ {checks}}}" if checks else f"{pattern} => {{}}"


def instance(path, it):
    return path + angled([parameter["name"] for parameter in it["generics"]["params"]])


def data_type(path, definition, it):
    if "variants" in it:
        arms = [
            arm(f"{path}::{one['name']}", one, one["inner"]["variant"]["kind"])
            for one in map(item, it["variants"])
        ] + ["_ => {}"] * ("non_exhaustive" in definition["attrs"])
        body = "".join(f"\n    {one}" for one in arms) + "\n"
    else:
        body = f" {arm(path, definition, it['kind'])} "
    yield f"{header('f', [it], 'x: &' + instance(path, it))} {{ match x {{{body}}} }}"
    traits = {}
    for block in (item(key)["inner"]["impl"] for key in it["impls"]):
        if block["blanket_impl"] or block["is_negative"]:
            continue
        this = type_of(block["for"])
        if not block["trait"]:
            for member in map(item, block["items"]):
                for check in checks_of(f"<{this}>::{member['name']}", member, [block]):
                    yield re.sub(r"\bSelf\b", this, check)
        elif block["trait"]["path"].split("::")[-1] not in IGNORED_TRAITS:
            trait = path_of(block["trait"])
            if "Deserialize" in trait:
                trait = "serde::de::DeserializeOwned"
            trait = trait.replace("std::panic::", "").replace("std::fmt::", "")
            trait = trait.replace("<&", "<&'static ")
            # An automatic implementation leaves out the bounds of its type.
            inherited = it if block["is_synthetic"] else block
            if not is_inferred(trait) and not is_inferred(this):
                traits.setdefault((header("f", [block, inherited]), this), []).append(trait)
    for (head, this), names in traits.items():
        if head == "fn f()":
            yield f"{head} {{ implements!({this}: {' + '.join(names)}); }}"
        else:
            head = head.replace("()", f"(x: {this}) -> impl {' + '.join(names)}", 1)
            yield f"{head} {{ x }}"


def implementations(path, it):
    """Implements a trait with its required items, then with all of them."""
    blocks = (item(key)["inner"]["impl"] for key in it["implementations"] if key in ITEMS)
    if blanket := next((block for block in blocks if "generic" in block["for"]), None):
        yield header("f", [blanket], f"x: {type_of(blanket['for'])}", f" -> impl {path}") + " { x }"
        return
    required, provided = "", ""
    for member in map(item, it["items"]):
        kind, inner = tagged(member["inner"])
        if kind == "assoc_type":
            required += f"\n    type {member['name']} = u8;"
            continue
        parameters = ", ".join(f"{name}: {type_of(ty)}" for name, ty in inner["sig"]["inputs"])
        head = header(member["name"], [inner], parameters, returns(inner["sig"]))
        if inner["has_body"] and is_inferred(returns(inner["sig"])):
            continue  # Other crates cannot name its result, so they cannot override it.
        if inner["has_body"]:
            provided += f"\n    {head} {{ unreachable!() }}"
        else:
            required += f"\n    {head} {{ unreachable!() }}"
    for body in dict.fromkeys([required, required + provided]):
        yield f"#[derive(Debug)] struct Own; impl {path} for Own {{{body}\n}}"
    if it["is_dyn_compatible"] and "\n    type " not in required:
        yield f"fn f(x: &dyn {path}) {{}}"


def checks_of(path, definition, owners=()):
    match tagged(definition["inner"]):
        case "function", it:
            # A generic argument without a public path cannot be inferred. Earlier releases pass a concrete one.
            is_generic = any("type" in one["kind"] for one in it["generics"]["params"])
            if not (is_generic and is_inferred(types(ty for _, ty in it["sig"]["inputs"]))):
                yield function(path, it, owners)
        case "struct" | "enum", it:
            yield from data_type(path, definition, it)
        case "trait", it:
            yield from implementations(path, it)
        case "constant" | "assoc_const" | "static", it:
            yield f"fn f() {{ is::<{type_of(it['type'])}>(&{path}); }}"
        case "type_alias", it:
            head = header("f", [it], "x: &" + instance(path, it))
            yield f"{head} {{ is::<{type_of(it['type'])}>(x); }}"


def main():
    earlier = "".join(Path(file).read_text() for file in sys.argv[2:])
    print(f"//! What {VERSION} adds to the checks of earlier releases, written by `generate.py`.")
    print("\nuse super::*;")
    for key, paths in sorted(PATHS.items(), key=lambda entry: entry[1]):
        checks = [f"use fencepost::{{{', '.join(f'{path} as _' for path in paths)}}};"]
        checks += (f"const _: () = {{ {check} }};" for check in checks_of(paths[0], item(key)))
        if checks := [check for check in checks if check not in earlier]:
            print("", *checks, sep="\n")


if __name__ == "__main__":
    main()
