"""Reads the rustdoc JSON (Rust 1.95) of all crates as one index."""

import json
from collections import deque
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

# Identifies an item in every crate, unlike rustdoc's ids.
Key = tuple[str | int, ...]
Item = dict[str, Any]

ID_FIELDS = {"id", "items", "impls", "implementations", "variants", "fields", "tuple", "root"}


class Export(NamedTuple):
    """A path below `fencepost::`."""

    path: str
    key: Key
    is_hidden: bool


def tagged(value: str | Item) -> tuple[str, Any]:
    """Splits a serialised enum into its variant name and payload."""
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


def is_hidden(item: Item) -> bool:
    return {"other": "#[doc(hidden)]"} in item["attrs"]


def load_crate(file: Path) -> list[Item]:
    crate = json.loads(file.read_text())

    def key_of(number: int) -> Key:
        known = crate["paths"].get(str(number))
        return (known["kind"], *known["path"]) if known else (number, file.stem)

    def rekey(value: Any, field: str | None = None) -> Any:
        if isinstance(value, dict):
            return {name: rekey(it, name) for name, it in value.items()}
        if isinstance(value, list):
            return [rekey(it, field) for it in value]
        return key_of(value) if isinstance(value, int) and field in ID_FIELDS else value

    return [rekey(it) for it in crate["index"].values() if it["crate_id"] == 0]


def load(directory: Path) -> dict[Key, Item]:
    return {it["id"]: it for file in sorted(directory.glob("fencepost*.json")) for it in load_crate(file)}


def exports(items: dict[Key, Item]) -> Iterator[Export]:
    """Every public path, shortest first."""
    queue: deque[tuple[str, Key, bool]] = deque([("", ("module", "fencepost"), False)])
    while queue:
        prefix, module, in_hidden = queue.popleft()
        for key in items[module]["inner"]["module"]["items"]:
            name, hidden = items[key]["name"], in_hidden or is_hidden(items[key])
            if use := items[key]["inner"].get("use"):
                name, key = use["name"], use["id"]
                if use["is_glob"]:
                    queue.append((prefix, key, hidden))
                    continue
            if items[key]["visibility"] != "public":
                continue  # A private module that shares its name with a re-exported function.
            hidden = hidden or is_hidden(items[key])
            yield Export(prefix + name, key, hidden)
            if "module" in items[key]["inner"]:
                queue.append((f"{prefix}{name}::", key, hidden))
