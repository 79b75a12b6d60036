"""The table of this folder's README.md (bench/tables). It needs captures of guests, and has no quick form."""
from figures import size, span
from published import NoFigures

FILE = "bench/peers/encoding/README.md"
QUICK = None
FULL = ["--no-fixed"]
MULTIFD, XBZRLE, STRONGEST = "multifd-zstd-1", "xbzrle", "zstd-19"
# Who is shown beside ours for pages that changed, and how it is called there.
ROUND_PEERS = {MULTIFD: "multifd with zstd-1", XBZRLE: "XBZRLE", "prefix-3": "prefix-3", "patch-3": "patch-3"}
REFERENCE = "1 Gbit/s"  # whose bytes the rounds are compared by


def percent(part: float, whole: float) -> str:
    return f"{100 * part / whole:.1f}"


def heading(text: str, corpora):
    return [f"**{text}**", *("" for _ in corpora), ""]


def full_copies(corpora):
    peer = {name: entry["peers"][MULTIFD][0]["bytes"] for name, entry in corpora.items()}
    yield ["multifd with zstd-1", *(size(peer[name]) for name in corpora), size(sum(peer.values()))]
    for link in next(iter(corpora.values()))["links"]:
        made = {name: entry["links"][link]["chosen"][0] for name, entry in corpora.items()}
        yield [link, *(f"{made[name]['bytes'] / peer[name]:.3f}, {span(made[name]['copy_s'])}" for name in corpora),
               f"{sum(one['bytes'] for one in made.values()) / sum(peer.values()):.3f}"]
    if all(STRONGEST in entry["peers"] for entry in corpora.values()):
        made = {name: entry["peers"][STRONGEST][0]["bytes"] for name, entry in corpora.items()}
        yield [f"{STRONGEST} (estimate)", *(f"{made[name] / peer[name]:.2f}" for name in corpora),
               f"{sum(made.values()) / sum(peer.values()):.2f}"]


def rounds_of(made):
    """Of each later capture that changed anything: its number and the contents that changed."""
    return [(number, made[number]["content_bytes"]) for number in range(1, len(made)) if made[number]["content_bytes"]]


def shares(entry, by_round, link: str) -> str:
    rounds = rounds_of(entry["links"][link]["chosen"])
    cells = [percent(by_round[number]["bytes"], contents) for number, contents in rounds if "bytes" in by_round[number]]
    return f"{', '.join(cells)} %" if cells else ""


def gain(entries) -> str:
    """How many times fewer bytes than the better of QEMU's two, round by round."""
    ours = theirs = 0
    for entry in entries:
        made = entry["links"][REFERENCE]["chosen"]
        for number, _ in rounds_of(made):
            ours += made[number]["bytes"]
            theirs += min(entry["peers"][name][number]["bytes"] for name in (MULTIFD, XBZRLE))
    return f"{theirs / ours:.1f} ×" if ours else ""


def rounds(corpora):
    links = next(iter(corpora.values()))["links"]
    if REFERENCE not in links or not any(rounds_of(entry["links"][REFERENCE]["chosen"]) for entry in corpora.values()):
        return
    yield heading("rounds", corpora)
    for link in links:
        yield [link, *(shares(entry, entry["links"][link]["chosen"], link) for entry in corpora.values()), ""]
    for name, label in ROUND_PEERS.items():
        if all(name in entry["peers"] for entry in corpora.values()):
            yield [label, *(shares(entry, entry["peers"][name], REFERENCE) for entry in corpora.values()), ""]
    yield [f"fewer than the better of QEMU's two, {REFERENCE}", *(gain([entry]) for entry in corpora.values()), gain(corpora.values())]


def kept(corpora):
    if not any("returns" in entry or entry.get("after") for entry in corpora.values()):
        return
    yield heading("with what both ends kept", corpora)
    back = [entry.get("returns") for entry in corpora.values()]
    yield ["changed since", *(f"{percent(made['changed_bytes'], made['content_bytes'])} %" if made else "" for made in back), ""]
    yield ["returns", *(f"{percent(made['bytes'], made['content_bytes'])} %" if made else "" for made in back), ""]
    for other in corpora:
        after = [entry.get("after", {}).get(other) for entry in corpora.values()]
        if any(after):
            yield [f"after {other}", *(f"{made['bytes'] / made['lone_bytes']:.2f}" if made else "" for made in after), ""]


def rows(result):
    corpora = result["corpora"]
    if not corpora:
        raise NoFigures("there are no captures of guests' memory; tests/lab/corpus/capture makes them")
    return [["full copy", *corpora, "together"], *full_copies(corpora), *rounds(corpora), *kept(corpora)]


def seeds(result) -> str:
    return "captured guests; of 1 Gbit/s and more the fastest of some runs"
