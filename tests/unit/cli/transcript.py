"""What a command printed, as a snapshot. Exit statuses and kinds of errors are asserted, so no update changes them."""
import re
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
import snapshot  # noqa: E402

VARIABLE = {r"dwcp\d-[a-z2-7]{20,}": "TOKEN", r"(?<=127\.0\.0\.1:)\d{5}\b": "PORT"}


def expect_text(case, text):
    """Leaves out what differs between runs."""
    text = text.replace(str(case.folder), "DIR")
    for pattern, name in VARIABLE.items():
        text = re.sub(pattern, name, text)
    snapshot.expect_snapshot(case, text)


def expect_transcript(case, words, ended, status, error=None):
    """`ended` is (exit status, standard output, standard error). `error` is the name in engine/base/error_table.def."""
    case.assertEqual(ended[0], status, f"{words}: {ended}")
    if error:
        case.assertRegex(ended[2], f"(?m)^dwcp: {error}: ")
    expect_text(case, f"$ dwcp {words}\n{ended[1]}" + "".join(f"! {line}" for line in ended[2].splitlines(True)))
