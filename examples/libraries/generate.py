"""Tests each library of libraries.toml, and rewrites the tables of docs/results/libraries.md.

The libraries and the reports go to target/libraries. A report that exists is reused, unless its library is named.
"""

import argparse
import json
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import venv
from dataclasses import dataclass, field
from pathlib import Path

SOURCE = Path(__file__).resolve().parent
ROOT = SOURCE.parent.parent
STAGE = ROOT / "target" / "libraries"
PAGE = ROOT / "docs" / "results" / "libraries.md"
MARKER = "<!-- examples/libraries/generate.py writes the rest of this page. -->\n"
REGISTRIES = {".py": "PyPI", ".mjs": "npm", ".go": "Go", ".java": "Maven"}


@dataclass
class Library:
    """An entry of libraries.toml."""

    name: str
    worker: str
    signal: str
    options: list[str] = field(default_factory=list)
    causes: dict[str, str] = field(default_factory=dict)

    @property
    def registry(self) -> str:
        return REGISTRIES[Path(self.worker).suffix]

    @property
    def report(self) -> Path:
        return STAGE / f"{self.worker}.json"

    def version(self) -> str:
        file, pattern = {
            "PyPI": ("requirements.txt", r"(.+)==(.+)"),
            "npm": ("package.json", r'"(.+)": "(.+)"'),
            "Go": ("go/go.mod", r"\t(\S+) v(\S+)"),
            "Maven": ("java/pom.xml", r"<(.+)>(.+)</"),
        }[self.registry]
        return str(dict(re.findall(pattern, (SOURCE / file).read_text()))[self.name])


@dataclass
class Finding:
    """The schedules that violate one property, for one cause."""

    name: str
    cause: str
    faults: list[str]
    schedule: str


def install() -> None:
    """Copies the workers beside their libraries, where Node looks for them."""
    shutil.copytree(SOURCE, STAGE, dirs_exist_ok=True)
    venv.create(STAGE / "venv", symlinks=True, with_pip=True)
    subprocess.run(["venv/bin/pip", "install", "--quiet", "-r", "requirements.txt"], cwd=STAGE, check=True)
    subprocess.run(["npm", "install", "--silent", "--no-audit", "--no-fund"], cwd=STAGE, check=True)


def archive_classes(fencepost: str, library: Library) -> list[str]:
    """The command of a Java worker, with an archive of the classes that it loads, from which it starts faster."""
    java, name = ["java", "@bin/java.options"], Path(library.worker).stem
    archive = f"-XX:SharedArchiveFile=bin/{name}.jsa"
    server = dict(zip(library.options[::2], library.options[1::2], strict=True)).get("--server", "redis")
    with tempfile.TemporaryDirectory() as lists:
        once = [fencepost, "test", "--server", server, "--schedule", "short,short", "--"]
        run_quietly([*once, *java, f"-XX:DumpLoadedClassList={lists}/%p", name])
        longest = max(Path(lists).iterdir(), key=lambda it: it.stat().st_size)
        run_quietly([*java, "-Xshare:dump", f"-XX:SharedClassListFile={longest}", archive])
    return [*java, archive, name]


def run_quietly(command: list[str]) -> None:
    subprocess.run(command, cwd=STAGE, stdout=subprocess.DEVNULL, check=True)


def prepare(fencepost: str, library: Library) -> list[str]:
    """Builds the worker, and returns the arguments that start it."""
    if library.registry == "PyPI":
        return ["--fork", "--", "venv/bin/python", library.worker]
    if library.registry == "npm":
        return ["--", "node", library.worker]
    target = Path(library.worker).parent.name
    run_quietly(["bash", "build.sh", ".", target])
    return ["--", *(archive_classes(fencepost, library) if target == "java" else [f"bin/{target}"])]


def test(fencepost: str, library: Library) -> None:
    """Saves the library's report. Exit code 1 only means that something was found."""
    print(f"testing {library.name}", file=sys.stderr)
    command = [fencepost, "test", "--format", "json", *library.options, *prepare(fencepost, library)]
    result = subprocess.run(command, cwd=STAGE, stdout=subprocess.PIPE, text=True, check=False)
    if result.returncode not in (0, 1):
        sys.exit(f"{library.name}: fencepost test exited with {result.returncode}")
    library.report.write_text(result.stdout)


def findings(library: Library) -> list[Finding]:
    """The library's findings, each with the first schedule that the report gives."""
    found: dict[tuple[str, str], Finding] = {}
    for result in json.loads(library.report.read_text())["properties"]:
        for example in result["findings"]:
            name, cause = result["name"], example["cause"]
            finding = found.setdefault((name, cause), Finding(name, cause, [], example["schedule"]))
            finding.faults.append(example["faults"])
    return list(found.values())


def table(headings: list[str], rows: list[list[str]]) -> str:
    lines = [f"| {' | '.join(row)} |\n" for row in [headings, *rows]]
    return lines[0] + "|---" * len(headings) + "|\n" + "".join(lines[1:])


def overview_row(library: Library) -> list[str]:
    report = json.loads(library.report.read_text())
    own = dict.fromkeys(f"`{it.name}`" for it in findings(library) if it.cause != "lease")
    return [
        f"[{library.name}](../../examples/libraries/{library.worker})",
        f"{library.registry} {library.version()}",
        str(report["schedules"]["run"]),
        ", ".join(own) or "None found",
    ]


def section(library: Library) -> str:
    """The findings of one library. Each of its own must have a cause in libraries.toml, and each cause a finding."""
    found = findings(library)
    own = {it.name for it in found if it.cause != "lease"}
    if own != set(library.causes):
        sys.exit(f"{library.name}: the report has {sorted(own)}, but libraries.toml explains {sorted(library.causes)}")
    rows = [
        [f"`{it.name}`", f"`{it.schedule}`", ", ".join(it.faults), library.causes[it.name]]
        for it in found
        if it.cause != "lease"
    ]
    of_every_lease = ", ".join(f"`{it.name}`" for it in found if it.cause == "lease")
    report = json.loads(library.report.read_text())
    options = f" Options: `{' '.join(library.options)}`." if library.options else ""
    warnings = "".join(f"\n{it}\n" for it in report["warnings"])
    return (
        f"\n## {library.name} {library.version()}\n\n{library.signal}\n\nServer: {report['server']}.{options}\n"
        + ("\n" + table(["Finding", "Schedule", "Kinds of fault", "Cause"], rows) if rows else "")
        + (f"\nFindings of every lease: {of_every_lease}.\n" if of_every_lease else "")
        + warnings
    )


def main() -> None:
    libraries = [Library(**it) for it in tomllib.loads((SOURCE / "libraries.toml").read_text())["library"]]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="LIBRARY", help="test this library again")
    parser.add_argument("--fencepost", default="fencepost", help="the command to run")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - {it.name for it in libraries}:
        parser.error(f"not in libraries.toml: {', '.join(sorted(unknown))}")
    fencepost = shutil.which(arguments.fencepost)
    if fencepost is None:
        parser.error(f"{arguments.fencepost} not found; give its path with --fencepost")

    install()
    for library in libraries:
        if library.name in arguments.names or not library.report.exists():
            test(str(Path(fencepost).resolve()), library)
    overview = table(["Library", "Version", "Schedules", "Findings of its own"], [overview_row(it) for it in libraries])
    introduction = PAGE.read_text().partition(MARKER)[0]
    PAGE.write_text(f"{introduction}{MARKER}\n{overview}{''.join(section(it) for it in libraries)}")


if __name__ == "__main__":
    main()
