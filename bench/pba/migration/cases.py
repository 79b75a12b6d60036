"""What the bench's program reads: of each move what was known when it began, and what happened."""

from worlds import TURNS


def case_of(number, turn, move):
    """None if it was over before its line had been seen, or never began."""
    before = move["forecast"].get("before")
    return before and {
        "number": number,
        "turn": turn,
        "movement": move["movement"],
        "known": before["known"],
        "after": before["after_s"],
        "came_so": before.get("came_so", {}),
        "outcome": move["outcome"],
        "reason": move["reason"],
        "took": move["total_time_s"],
        "stood": move["downtime_s"],
        "sent": move["bytes_wire"],
        "rounds": move["rounds"],
        "guest": move["bytes_guest"],
        "throttle": move["throttle_percent"],
        "transfer": move["transfer"]["time_s"],
        "acknowledged": move["transfer"]["bytes_acknowledged"],
    }


def cases_of(world, moves):
    """`moves`: those of the world's guest in a result, in their order."""
    cases = []
    for turn, move in zip(TURNS, moves):
        case = case_of(world.number, turn, move)
        if not case:
            continue
        cases.append({
            **case,
            "line": world.rate,
            "round_trip": world.round_trip,
            "loss": world.loss,
            "writes": world.writes,
            "working_set": world.working_set,
            "pattern": world.pattern,
        })
    return cases
