"""An mdBook preprocessor that adds the files outside docs/ to which the manual links, and links to the playground."""

import json
import posixpath
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from run_links import with_run_links

DOCS = "docs/"
LINK = re.compile(r"\]\((?![a-z]+:|#)([^)#\s]+)")
FENCE = re.compile(r"(^```.*?^```$)", re.MULTILINE | re.DOTALL)


def chapter_path(file: str) -> str:
    """Where a file of the repository is within the book."""
    if file.startswith(DOCS) and Path(file).is_file():
        path = file.removeprefix(DOCS)
    else:
        # A site's host may hide names that begin with a dot.
        path = f"repository/{file.removesuffix('.md')}.md".replace("/.", "/dot-")
    return re.sub(r"(^|/)README\.md$", r"\1index.md", path)


def content(file: str) -> str:
    """A page as it is, a directory as a list of its files, and any other file as code."""
    path = Path(file)
    if path.is_dir():
        names = sorted(it.name for it in path.iterdir() if it.is_file() and not it.name.startswith("."))
        return f"# `{file}`\n\n" + "".join(f"- [`{it}`]({path.name}/{it})\n" for it in names)
    text = path.read_text(encoding="utf-8")
    return text if path.suffix == ".md" else f"# `{file}`\n\n`````{path.suffix[1:]}\n{text}\n`````\n"


def relinked(text: str, file: str, outside: list[str]) -> str:
    """Points the links of a page to chapters, and appends their targets outside docs/ to `outside`."""

    def link(match: re.Match[str]) -> str:
        target = posixpath.normpath(posixpath.join(posixpath.dirname(file), match[1]))
        if chapter_path(target).startswith("repository/") and target not in outside:
            outside.append(target)
        return "](" + posixpath.relpath(chapter_path(target), posixpath.dirname(chapter_path(file)) or ".")

    return "".join(it if it.startswith("```") else LINK.sub(link, it) for it in FENCE.split(text))


def chapter(name: str, text: str, path: str | None, children: list[Any]) -> dict[str, Any]:
    fields = {"name": name, "content": text, "path": path, "sub_items": children}
    return {"Chapter": {**fields, "number": None, "source_path": None, "parent_names": []}}


def pages(items: list[Any]) -> Iterator[dict[str, Any]]:
    """The chapters at every depth."""
    for page in (item["Chapter"] for item in items if "Chapter" in item):
        yield page
        yield from pages(page["sub_items"])


def main() -> None:
    _, book = json.load(sys.stdin)
    outside: list[str] = []
    for page in pages(book["items"]):
        file = DOCS + page["source_path"]
        page["content"] = relinked(with_run_links(page["content"], file, chapter_path(file)), file, outside)
    texts = {}
    for file in outside:  # The list grows meanwhile.
        is_page = file.endswith(".md") or Path(file).is_dir()
        text = with_run_links(content(file), file, chapter_path(file))
        texts[file] = relinked(text, file, outside) if is_page else text
    files = [chapter(it, texts[it], chapter_path(it), []) for it in sorted(texts)]
    for number, item in enumerate(files, 1):
        item["Chapter"]["number"] = [1, number]
    parent = chapter("Files of the repository", "", None, files)
    parent["Chapter"]["number"] = [1]
    book["items"] += ["Separator", parent]
    json.dump(book, sys.stdout)


if __name__ == "__main__" and sys.argv[1:2] != ["supports"]:
    main()
