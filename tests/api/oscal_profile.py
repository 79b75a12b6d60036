"""Checks assessment results against the rules of NIST's OSCAL 1.1.3 JSON schema, for the fields that dwcp writes.

A string is a pattern, a list has at least one item, and a key that ends in "?" is optional. Any other field fails.
"""

import json
import re
from typing import Any

UUID = r"[0-9a-f]{8}-[0-9a-f]{4}-[45][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}"
TIME = r"(19|2\d)\d\d-[01]\d-[0-3]\dT[0-2]\d:[0-5]\d:[0-5]\d(\.\d+)?Z"
TEXT, TOKEN, FRAGMENT = r"\S(.*\S)?", r"[A-Za-z_][\w.-]*", "#" + UUID

OBSERVATION = {
    "uuid": UUID, "title?": TEXT, "description": TEXT, "methods": ["EXAMINE|INTERVIEW|TEST|UNKNOWN"], "collected": TIME,
    "relevant-evidence?": [{"href?": FRAGMENT, "description": TEXT}],
    "props?": [{"name": TOKEN, "ns?": r"urn:[\w:]+", "value": TEXT}]}
FINDING = {
    "uuid": UUID, "title": TEXT, "description": TEXT, "related-observations?": [{"observation-uuid": UUID}],
    "target": {"type": "statement-id|objective-id", "target-id": TOKEN, "status": {"state": "not-satisfied"}}}
RESULT = {
    "uuid": UUID, "title": TEXT, "description": TEXT, "start": TIME, "end?": TIME,
    "reviewed-controls": {"control-selections": [{"description?": TEXT, "include-controls?": [{"control-id": TOKEN}]}]},
    "observations?": [OBSERVATION], "findings?": [FINDING]}
RESOURCE = {
    "uuid": UUID, "title?": TEXT, "description?": TEXT,
    "rlinks?": [{"href": r"[\w.]+", "media-type?": TEXT, "hashes?": [{"algorithm": "SHA-256", "value": TEXT}]}]}
DOCUMENT = {"assessment-results": {
    "uuid": UUID, "metadata": {"title": TEXT, "last-modified": TIME, "version": TEXT, "oscal-version": r"1\.1\.3"},
    "import-ap": {"href": FRAGMENT}, "results": [RESULT], "back-matter?": {"resources?": [RESOURCE]}}}


def check(value: Any, rule: Any, path: str) -> None:
    assert type(value) is type(rule) and value, (path, value)
    if isinstance(rule, str):
        assert re.fullmatch(rule, value), (path, value)
    elif isinstance(rule, list):
        for item in value:
            check(item, rule[0], path)
    else:
        assert all(key in value for key in rule if not key.endswith("?")), (path, value)
        for key, field in value.items():
            check(field, rule.get(key) or rule.get(key + "?"), f"{path}/{key}")


def validate(document: dict[str, Any]) -> None:
    """Also checks that UUIDs are unique, and that references resolve."""
    check(document, DOCUMENT, "")
    text = json.dumps(document)
    defined = re.findall(f'"uuid": "({UUID})"', text)
    assert len(defined) == len(set(defined))
    assert set(re.findall(f'"#?({UUID})"', text)) == set(defined)
