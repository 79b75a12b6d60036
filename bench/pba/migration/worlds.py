"""Random guests that move over one line, there, back and there again, each from its number alone: guests that write little,
much, or too much, by each movement and policy, with disks or without."""

import dataclasses
import math
import random

MIB = 1 << 20
PAGE = 4096
TURNS = ("first", "back", "again")
TIMEOUT = 40  # seconds; the next move begins so long after it, and a little later


@dataclasses.dataclass(frozen=True)
class World:
    number: int
    rate: int  # bit/s
    round_trip: float  # seconds
    loss: float  # share
    movement: str  # pre-copy, carried, post-copy; by-path: what the engine takes for the line
    memory: int  # bytes
    content: dict  # percent of it, by kind
    pattern: str
    writes: int  # bytes per second
    working_set: int
    changed: int  # percent of a page
    downtime: float  # seconds, allowed
    throttle: int  # percent, at most
    stubborn: str  # what is done when it does not converge
    disk: int  # bytes that travel


def whole_pages(size):
    return max(8 * PAGE, int(size) // (8 * PAGE) * 8 * PAGE)


def world_of(number):
    draw = random.Random(f"forecast {number}")
    rate = int(10 ** draw.uniform(6.8, 9.5))
    memory = whole_pages(min(2 ** draw.uniform(3.2, 5.2) * MIB, 20 * rate / 8))
    zero, text, data = draw.randint(0, 60), draw.randint(0, 30), draw.randint(0, 10)
    pattern = draw.choice(["none", "constant", "bursty", "sinusoidal", "zipf", "zipf", "zipf"])
    working_set = whole_pages(memory * 10 ** draw.uniform(-1.7, -0.1))
    # From hardly anything to three times what the line carries, but no page more often than ten times a second.
    writes = 0 if pattern == "none" else int(min(rate / 8 * 10 ** draw.uniform(-2.5, 0.5), 10 * working_set))
    world = World(
        number=number,
        rate=rate,
        round_trip=10 ** draw.uniform(-0.7, math.log10(250)) / 1000,
        loss=draw.choice([0, 0, 0, 10 ** draw.uniform(-4, -2)]),
        movement=draw.choice(["by-path"] * 3 + ["pre-copy"] * 2 + ["carried", "post-copy"]),
        memory=memory,
        content={"zero": zero, "repetitive": text, "low_entropy": data, "random": 100 - zero - text - data},
        pattern=pattern,
        writes=writes,
        working_set=working_set,
        changed=draw.choice([5, 10, 30, 100]),
        downtime=draw.choice([0.1, 0.3, 0.3, 1.0]),
        throttle=draw.choice([0, 0, 50, 99]),
        stubborn=draw.choice(["cancel", "cancel", "stop-guest"]),
        disk=draw.choice([0, 0, 0, whole_pages(min(2 ** draw.uniform(2, 4) * MIB, 10 * rate / 8)) // 65536 * 65536]),
    )
    if draw.random() > 0.2:
        return world
    # One that writes more than the line carries all over its memory, and may not be slowed down or stopped for long.
    return dataclasses.replace(world, pattern="constant", changed=100, working_set=whole_pages(0.7 * memory), throttle=0,
                               writes=int(rate / 8 * draw.uniform(1.5, 4)), stubborn="cancel", downtime=0.1)


def scenario_of(worlds, seed, packets=False, tried=True):
    """One scenario file with these worlds side by side, none of which sees another. Without packets streams are fluid, which
    costs a third. `tried`: each direction of a line is, before its first move."""
    lines = [
        "name: forecasts/worlds",
        f"seed: {seed}",
        "duration: 10min",
        f"fidelity: {'packet' if packets else 'flow'}",
    ]
    hosts = ", ".join(f"a-{world.number}: {{}}, b-{world.number}: {{}}" for world in worlds)
    lines += ["topology:", "  mtu: 1500B", f"  hosts: {{{hosts}}}", "  links:"]
    lines += [f"    - {link_of(world)}" for world in worlds]
    lines += ["vms:"]
    for world in worlds:
        lines += [f"  {world.number}-guest:", f"    host: a-{world.number}"] + [f"    {key}" for key in guest_of(world)]
    lines += ["events:"]
    for turn in range(len(TURNS)):
        at = 10 + turn * (TIMEOUT + 30)
        one, other = "ba" if turn == 1 else "ab"
        if tried and turn < 2:
            lines += [f"  - {{at: {at - 9}s, try_path: {{from: {one}-{world.number}, to: {other}-{world.number}}}}}" for world in worlds]
        lines += [f"  - {{at: {at}s, migrate: {move_of(world, other)}}}" for world in worlds]
    # What a guest does not make is no failure of the run.
    lines += ["expect:", "  - migrations.rolled_back >= 0", "  - migrations.not_begun >= 0"]
    return "\n".join(lines) + "\n"


def link_of(world):
    queue = int(max(world.rate / 8 * world.round_trip, 16 * 1500))
    return (f"{{name: line-{world.number}, between: [a-{world.number}, b-{world.number}], rate: {world.rate}bit/s, "
            f"delay: {int(world.round_trip * 5e8)}ns, loss: {100 * world.loss:.4f}%, queue: {queue}B}}")


def guest_of(world):
    content = ", ".join(f"{kind}: {share}%" for kind, share in world.content.items())
    yield f"memory: {world.memory}B"
    yield f"content: {{{content}}}"
    if world.writes:
        yield (f"dirty: {{pattern: {world.pattern}, rate: {world.writes}B/s, working_set: {world.working_set}B, "
               f"changed: {world.changed}%}}")
    if world.disk:
        yield f"disks: {{vda: {{size: {world.disk}B, filled: 100%}}}}"


def move_of(world, to):
    policy = (f"{{downtime: {int(1000 * world.downtime)}ms, throttle_max: {world.throttle}, "
              f"not_converging: {world.stubborn}, timeout: {TIMEOUT}s}}")
    how = {"pre-copy": ", carry: false", "carried": ", carry: true", "post-copy": ", post_copy: true", "by-path": ""}[world.movement]
    disks = ", copy_disks: true" if world.disk else ""
    return f"{{vm: {world.number}-guest, to: {to}-{world.number}, policy: {policy}{how}{disks}}}"
