"""QEMU sends memory straight to QEMU, and the agents still limit, cancel and roll back the migration."""
import contextlib
import json
import time

import case_kills
import case_path_cut
from hosts import Failed, Load, Wan, wait_until
from stage import Stage

LOAD = Load(fill=64, zero=0, text=0, dirty=1, working_set=2)


def expect(stage, holds, what):
    if not holds:
        raise Failed(f"{what}\n{stage.logs()}")


def restart(stage, plain_text=True, direct="AB"):
    for name, agent in stage.agents.of.items():
        agent.stop()
        agent.plain_text, agent.direct, agent.kind = plain_text, name in direct, ["--carry"]
        agent.start()


@contextlib.contextmanager
def direct_stage(link=None):
    with Stage(link=link and Wan(link), load=LOAD, settings="session: {resume_timeout: 30s, dscp: 10}\n") as stage:
        restart(stage)
        yield stage
        stage.must_be_whole()


def in_progress(stage, *options):
    source = stage.here()
    sent = source.bytes_sent()
    command = stage.agents[source].begin("vm1", stage.lab.other(source), *options)
    wait_until(lambda: source.bytes_sent() > sent + 20e6, 60, "memory to be sent")
    return command


def there_and_back(_short):
    with direct_stage() as stage:
        for _ in range(2):
            report = stage.move()
            expect(stage, report["direct"] and report["bytes_wire"] > 32e6, report)
        command = in_progress(stage, "--bandwidth", "20Mbit/s")
        for port in "= :4700", ">= :4710":
            sockets = stage.lab.a.run(["ss", "-tnH", "--tos", "state", "established", f"dport {port}"]).stdout
            expect(stage, "tos:0x28" in sockets, f"no DSCP: {sockets}")
        sent, began = stage.lab.a.bytes_sent(), time.monotonic()
        time.sleep(2)
        rate = (stage.lab.a.bytes_sent() - sent) * 8 / (time.monotonic() - began)
        expect(stage, 0 < rate < 30e6, f"{rate} bit/s")
        stage.agents[stage.lab.a].command("cancel", "vm1").communicate(timeout=60)
        command.communicate(timeout=60)
        expect(stage, stage.settle() is stage.lab.a, "the cancelled migration completed")
        return f"limited to {rate / 1e6:.0f} Mbit/s"


def falls_back(_short):
    with direct_stage() as stage:
        def relayed(word, *options):
            report = stage.move(*options)
            expect(stage, not report["direct"] and word in report["direct_obstacle"], report)

        # A firewall that drops the replies of the destination's QEMU.
        stage.lab.b.run(["ip", "rule", "add", "ipproto", "tcp", "sport", "4710-4725", "blackhole"])
        relayed("failed")
        relayed("encoded", "--encode")
        restart(stage, direct="A")
        relayed("libvirt.direct.address")
        restart(stage, plain_text=False)
        relayed("TLS")
        return "firewall, encoding, one host only, TLS"


def cut_while_paused(_short):
    """The last round is long, and QEMU answers no command during it."""
    with direct_stage(case_kills.LINK) as stage:
        command = in_progress(stage, "--max-downtime", "20s")
        wait_until(lambda: stage.guest.states()["A"] == "paused", 60, "the switchover")
        stage.lab.link.cut()
        wait_until(lambda: stage.guest.states()["A"] == "running", 25, "the guest to resume")
        stage.lab.link.restore()
        report = json.loads(command.communicate(timeout=120)[0])
        return f"{report['outcome']} -> {stage.settle().name}; {report['direct_obstacle']}"


def busy_guest(_short):
    """With auto-converge, a cut in a later round would block QEMU and then abort it. Throttling needs the relay."""
    with Stage(link=Wan(case_path_cut.LINK), load=case_path_cut.BUSY, libvirt="11") as stage:
        restart(stage)
        source = stage.agents[stage.lab.a]
        command = source.begin("vm1", stage.lab.b, "--max-downtime", "20ms")
        case_path_cut.wait_for_later_round(stage.lab.a, "vm1")
        stage.lab.link.cut()
        time.sleep(case_path_cut.STALL_S)
        source.command("cancel", "vm1").communicate(timeout=60)
        command.communicate(timeout=60)
        time.sleep(case_path_cut.TIMER_S)
        stage.lab.link.restore()
        expect(stage, stage.settle() is stage.lab.a, "the cancelled migration completed")
        report = stage.move("--max-downtime", "1s", "--escalate", "10s")
        expect(stage, not report["direct"] and "throttling" in report["direct_obstacle"], report)
        stage.must_be_whole()
        return f"completed through the agents in {report['total_time_s']:.0f} s"


def source_agent_stays_down(_short):
    with direct_stage(case_kills.LINK) as stage:
        in_progress(stage)
        stage.agents[stage.lab.a].kill()
        wait_until(lambda: stage.guest.states() == {"A": "running", "B": None}, 20, "the destination to give up")
        stage.agents[stage.lab.a].start()
        return stage.settle().name


def kills(short):
    with direct_stage(case_kills.LINK) as stage:
        points = [1.5, *case_kills.HAND_OVER[:2]] if short else case_kills.EARLY + case_kills.HAND_OVER
        steps = [(point, case_kills.kill_agent(side)) for side in ("source", "target") for point in points]
        return "; ".join(case_kills.one(stage, *step) for step in [*steps, (1.5, case_kills.kill_qemu)])


CASES = [there_and_back, falls_back, cut_while_paused, busy_guest, source_agent_stays_down, kills]
