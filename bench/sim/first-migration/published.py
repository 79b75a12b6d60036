"""What README's first command shows (bench/tables): the program's own words, and no table."""
FILE = "bench/sim/first-migration/README.md"
QUICK = []
FULL = []


def text(result) -> str:
    lines = [line.rstrip() for line in result["text"].strip("\n").split("\n")]
    about = "What it shows (the same bytes every time, from one seed; only the wall-clock time differs):"
    return "\n".join([about, "", "```", *lines, "```"])
