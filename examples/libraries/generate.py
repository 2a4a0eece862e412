"""Tests libraries of libraries.toml, and rewrites results.json and the table of docs/results/libraries.md.

It tests the libraries that are named, or else those without a result. They are installed in target/libraries.
"""

import argparse
import functools
import json
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import venv
from collections import Counter
from dataclasses import asdict, dataclass, field
from pathlib import Path

SOURCE = Path(__file__).resolve().parent
ROOT = SOURCE.parent.parent
STAGE = ROOT / "target" / "libraries"
PAGE = ROOT / "docs" / "results" / "libraries.md"
RESULTS = SOURCE / "results.json"
MARKER = "<!-- examples/libraries/generate.py writes the rest of this page. -->\n"
REGISTRIES = {".py": "PyPI", ".mjs": "npm", ".go": "Go", ".java": "Maven"}


@dataclass
class Library:
    """An entry of libraries.toml."""

    name: str
    worker: str
    note: str
    options: list[str] = field(default_factory=list)
    bounds: str = ""
    defects: list[str] = field(default_factory=list)

    @property
    def registry(self) -> str:
        return REGISTRIES[Path(self.worker).suffix]

    def version(self) -> str:
        file, pattern = {
            "PyPI": ("requirements.txt", r"(.+)==(.+)"),
            "npm": ("package.json", r'"(.+)": "(.+)"'),
            "Go": ("go/go.mod", r"\t(\S+) v(\S+)"),
            "Maven": ("java/pom.xml", r"<(.+)>(.+)</"),
        }[self.registry]
        return str(dict(re.findall(pattern, (SOURCE / file).read_text()))[self.name])


@dataclass
class Result:
    """An entry of results.json. `defects` has a schedule that shows each."""

    version: str
    server: str
    options: str
    schedules: int
    diverged: int
    stopped: bool
    defects: dict[str, str]


@functools.cache
def install(target: str) -> None:
    """Installs the libraries of a registry, or builds a target of build.sh."""
    if target == "PyPI":
        venv.create(STAGE / "venv", symlinks=True, with_pip=not (STAGE / "venv/bin/pip").exists())
        run_quietly(["venv/bin/pip", "install", "--quiet", "-r", "requirements.txt"])
    elif target == "npm":
        run_quietly(["npm", "install", "--silent", "--no-audit", "--no-fund"])
    else:
        run_quietly(["bash", "build.sh", ".", target])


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


def prepare(fencepost: str, library: Library, is_bounded: bool) -> list[str]:
    """Builds the worker, and returns the arguments that start it."""
    target = Path(library.worker).parent.name or library.registry
    install(target)
    if target == "PyPI":
        return ["--fork", "--", "venv/bin/python", library.worker]
    if target == "npm":
        return ["--", "node", library.worker]
    if target == "java" and is_bounded:
        return ["--", "java", "@bin/java.options", Path(library.worker).stem]
    return ["--", *(archive_classes(fencepost, library) if target == "java" else [f"bin/{target}"])]


def test(fencepost: str, library: Library, limits: list[str], is_bounded: bool) -> Result:
    """Also saves the whole report beside the installed worker."""
    print(f"testing {library.name}", file=sys.stderr)
    options = ["--accept", "lease", *library.options, *(library.bounds.split() if is_bounded else [])]
    command = [fencepost, "test", "--format", "json", *limits, *options, *prepare(fencepost, library, is_bounded)]
    process = subprocess.run(command, cwd=STAGE, stdout=subprocess.PIPE, text=True, check=False)
    if process.returncode not in (0, 1, 3):
        sys.exit(f"{library.name}: fencepost test exited with {process.returncode}")
    (STAGE / f"{library.worker}.json").write_text(process.stdout)
    report = json.loads(process.stdout)
    defects = {it["name"]: it["schedule"] for it in report["defects"]}
    # A failure that fits no defect goes by the name of its property.
    for result in report["properties"]:
        for finding in result["findings"]:
            if finding["decides"] and not finding["defects"]:
                defects.setdefault(result["name"], finding["schedule"])
    run, diverged, stopped = (report["schedules"][it] for it in ("run", "diverged", "stopped"))
    return Result(library.version(), report["server"], " ".join(options), run, diverged, stopped, defects)


def table(libraries: list[Library], results: dict[str, Result]) -> str:
    """A row for each library, and a column for each defect that any has, the most frequent first."""
    counts = Counter(defect for it in libraries for defect in results[it.name].defects)
    defects = [name for name, _ in counts.most_common()]
    rows = [["Library", "Schedules", *defects, "Notes"], ["---", "--:", *[":-:"] * len(defects), "---"]]
    for library in libraries:
        result = results[library.name]
        link = f"[{library.name}](../../examples/libraries/{library.worker}) {result.version}, {library.registry}"
        is_partial = result.stopped or {"--kinds", "--workload"} & set(result.options.split())
        marks = ["✗" if it in result.defects else "" for it in defects]
        rows.append([link, f"{result.schedules}{'†' if is_partial else ''}", *marks, library.note])
    return "".join(f"|{'|'.join(row)}|\n" for row in rows)


def main() -> None:
    libraries = [Library(**it) for it in tomllib.loads((SOURCE / "libraries.toml").read_text())["library"]]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="LIBRARY", help="test this library again")
    parser.add_argument("--fencepost", default="fencepost", help="the command to run")
    parser.add_argument("--bounded", action="store_true", help="search only within the bounds in libraries.toml")
    parser.add_argument("--timeout", help="stop each search after this time")
    parser.add_argument("--threads", help="schedules to run at once")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - {it.name for it in libraries}:
        parser.error(f"not in libraries.toml: {', '.join(sorted(unknown))}")
    fencepost = shutil.which(arguments.fencepost)
    if fencepost is None:
        parser.error(f"{arguments.fencepost} not found; give its path with --fencepost")
    limits = [f"--{it}={value}" for it in ("timeout", "threads") if (value := getattr(arguments, it))]

    # Node looks for libraries beside a worker.
    shutil.copytree(SOURCE, STAGE, dirs_exist_ok=True)
    results = {name: Result(**it) for name, it in json.loads(RESULTS.read_text()).items()}
    names = arguments.names or [it.name for it in libraries if it.name not in results]
    for library in libraries:
        if library.name in names:
            results[library.name] = test(str(Path(fencepost).resolve()), library, limits, arguments.bounded)
            RESULTS.write_text(json.dumps({it: asdict(results[it]) for it in sorted(results)}, indent=2) + "\n")
    tested = [it for it in libraries if it.name in results]
    disagreements = [
        f"{it.name}: the test finds {list(results[it.name].defects)}, but libraries.toml explains {it.defects}"
        for it in tested
        if set(it.defects) != set(results[it.name].defects)
    ]
    if disagreements:
        sys.exit("\n".join(disagreements))
    PAGE.write_text(f"{PAGE.read_text().partition(MARKER)[0]}{MARKER}\n{table(tested, results)}")


if __name__ == "__main__":
    main()
