"""Adds links to the playground to the pages of the site. playground/src/link.mjs defines their format."""

import base64
import json
import re
import tomllib
import zlib
from pathlib import Path
from urllib.parse import quote

# In the manual, TOML without a tag is a model. A block that is saved as a file may be one.
BLOCK = re.compile(r"^```toml( file=\S+)?\n(.*?)^```$", re.MULTILINE | re.DOTALL)
SHELL_BLOCK = re.compile(r"^```(console|sh)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
JOB_COMMAND = re.compile(r"^((?:\$ )?(?:fencepost|cargo run --) check .*--job .*)\n", re.MULTILINE)
TOML_LINK = re.compile(r"\]\(([^):\s]+\.toml)\)")
TITLE = re.compile(r"^# .*", re.MULTILINE)
ENTRY_PAGES = ["docs/README.md", "docs/start/playground.md"]


def anchor(playground: str, fragment: str) -> str:
    return f'<a href="{playground}#{fragment}" title="Check this in the playground">▶&nbsp;Run</a>'


def link(playground: str, text: str, variant: str | None = None) -> str:
    data = json.dumps({"text": text, "variant": variant, "set": [], "property": [], "accept": [], "tryFaults": False})
    fragment = base64.urlsafe_b64encode(zlib.compress(data.encode(), 9)).decode().rstrip("=")
    return anchor(playground, f"1.{fragment}")


def jobs_with_links(playground: str, block: re.Match[str]) -> str:
    """Gives each command with `--job` a link, and a block that wraps. Its output has columns, so that must not wrap."""
    language, parts = block[1], JOB_COMMAND.split(block[2])
    if len(parts) == 1:
        return block[0]
    blocks = []
    for index, part in enumerate(parts):
        if index % 2:
            blocks += ['<div class="wrapped">', f"```{language}\n{part}\n```", "</div>"]
            blocks.append(anchor(playground, "run=" + quote(part, safe="")))
        elif part.strip():
            blocks.append(f"```{language}\n{part}```")
    return "\n\n".join(blocks)


def is_model(text: str) -> bool:
    keys = tomllib.loads(text).keys()
    return "model" not in keys and bool(keys & {"client", "node", "service", "jobs"})  # A schedule names its model.


def block_with_link(playground: str, block: re.Match[str]) -> str:
    whole, file_tag, text = block[0], block[1], block[2]
    return f"{whole}\n\n{link(playground, text)}" if not file_tag or is_model(text) else whole


def link_to_file(playground: str, path: Path) -> str:
    """Empty unless the file is a model. One of the catalogue opens on its first variant."""
    text = path.read_text(encoding="utf-8")
    if not is_model(text):
        return ""
    variants = tomllib.loads(text).get("variant") if "models" in path.parts else None
    return " " + link(playground, text, variants[0]["name"] if variants else None)


def with_run_links(page: str, file: str, chapter: str) -> str:
    """`page` is the Markdown for a file of the repository, and `chapter` its path within the book."""
    playground, path = "../" * chapter.count("/") + "playground/index.html", Path(file)
    if path.suffix == ".toml":
        return TITLE.sub(lambda it: f"{it[0]}\n\n{link_to_file(playground, path)}", page, count=1)
    if file in ENTRY_PAGES:
        page = TITLE.sub(rf'\g<0>\n\n<a href="{playground}"><b>▶ Open the playground</b></a>', page, count=1)
    if file.startswith("docs/"):
        page = BLOCK.sub(lambda block: block_with_link(playground, block), page)
    if path.suffix == ".md":
        page = SHELL_BLOCK.sub(lambda block: jobs_with_links(playground, block), page)
        page = TOML_LINK.sub(lambda it: it[0] + link_to_file(playground, path.parent / it[1]), page)
    return page
