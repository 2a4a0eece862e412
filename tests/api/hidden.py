"""Fails if `fencepost` has a hidden export that is neither released nor allowed. See docs/internals/testing.md."""

import argparse
import sys
from collections.abc import Iterator
from pathlib import Path

from rustdoc import Export, Item, Key, exports, is_hidden, load, tagged

RELEASED = Path(__file__).with_name("hidden-released.txt")
ALLOWED = Path(__file__).with_name("hidden-allowed.txt")


def children(item: Item) -> list[Key | None]:
    """The fields, variants, inherent `impl` blocks or associated items of an item. A private field is `None`."""
    kind, inner = tagged(item["inner"])
    if kind == "module" or kind == "impl" and inner["trait"]:
        return []
    keys = [key for part in ("variants", "impls", "items") if part in inner for key in inner[part]]
    if kind in ("struct", "variant"):
        shape, fields = tagged(inner["kind"])
        if fields:
            keys += fields if shape == "tuple" else fields["fields"]
    return keys


def members(items: dict[Key, Item], owner: Export) -> Iterator[Export]:
    for key in filter(None, children(items[owner.key])):
        name = items[key]["name"]  # An `impl` block has none.
        path = f"{owner.path}::{name}" if name else owner.path
        member = Export(path, key, owner.is_hidden or is_hidden(items[key]))
        if name:
            yield member
        yield from members(items, member)


def without_alias(items: dict[Key, Item], export: Export) -> Export:
    """A type alias exports the members of its target."""
    match items[export.key]["inner"]:
        case {"type_alias": {"type": {"resolved_path": {"id": target}}}} if target in items:
            return without_alias(items, export._replace(key=target))
    return export


def hidden_exports(items: dict[Key, Item]) -> set[str]:
    """Members are listed under one path of their owner: the documented one, or else the shortest."""
    found = [without_alias(items, it) for it in exports(items)]
    found.sort(key=lambda it: (it.is_hidden, len(it.path), it.path))
    owners = {it.key: it for it in reversed(found)}
    found += [member for owner in owners.values() for member in members(items, owner)]
    return {it.path for it in found if it.is_hidden}


def listed(file: Path) -> set[str]:
    return {line for line in file.read_text().splitlines() if line and not line.startswith("#")}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="the rustdoc JSON of all crates")
    parser.add_argument("--list", action="store_true", help=f"print all hidden exports, for {RELEASED.name}")
    arguments = parser.parse_args()
    found = hidden_exports(load(arguments.directory))
    if arguments.list:
        print(*sorted(found), sep="\n")
        return
    known = listed(RELEASED) | listed(ALLOWED)
    problems = [
        (found - known, f"New hidden exports. Make them `pub(crate)`, or add them to {ALLOWED.name} with a reason:"),
        (known - found, "Listed in tests/api/hidden-*.txt, but no hidden export. Restore those that were released:"),
    ]
    if errors := ["\n  ".join([heading, *sorted(paths)]) for paths, heading in problems if paths]:
        sys.exit("\n".join(errors))


if __name__ == "__main__":
    main()
