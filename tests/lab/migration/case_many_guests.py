"""Many guests on one libvirtd: none waits for another's job lock, and the worker pool is never exhausted."""
import re
import time

from bare import define, expect, expect_completed
from hosts import wait_until
from staged import stage, staging_states, start_bare, states, succeed, two_hosts, wait_only_on

DEFAULT_WORKERS, PREPARED_WORKERS = 20, 128
STAGING_LIMIT_S = 600


def numbered(count):
    return [f"guest-{number:02}" for number in range(count)]


def guests_on(host, *filters):
    return sorted(host.virsh("list", "--name", *filters).split())


def max_workers(host):
    info = host.run(["virt-admin", "-c", "libvirtd:///system", "server-threadpool-info", "libvirtd"]).stdout
    return int(re.search(r"maxWorkers\s*: (\d+)", info)[1])


def pool_warnings(agent):
    return [one for one in agent.ask("doctor", "--here", "--json")["findings"] if "max_workers" in one["message"]]


def prepare(agent):
    """Runs `dwcp cluster prepare`. The sysctls and AppArmor files, which belong to the lab's machine, are hidden."""
    masked = agent.host.folder / "masked"
    masked.mkdir(exist_ok=True)
    script = ('for shared in /proc/sys/vm /proc/sys/net /etc/apparmor.d; do '
              '[ ! -d $shared ] || mount --bind "$0" $shared || exit; done; exec "$@"')
    agent.host.run(["unshare", "--mount", "sh", "-c", script, masked, agent.program, "cluster", "prepare",
                    "--folder", agent.host.folder, "--state", agent.host.folder / "agent"])


def stage_host(agent, names, settled):
    """Returns the plan's ID and the staging states, once each guest is in one of the states `settled`."""
    plan = agent.ask("evacuate", agent.host.name, "--stage", "--detach", "--json")["id"]

    def when_settled():
        found = staging_states(agent)
        return all(found.get(name) in settled for name in names) and found
    return plan, wait_until(when_settled, STAGING_LIMIT_S, f"all guests to be {' or '.join(settled)}", step=2)


def switch_over(a, b, plan, names):
    """Returns the seconds from the order until the source runs no guest."""
    ordered = time.monotonic()
    order = a.command("switchover", "--plan", plan)
    wait_until(lambda: not guests_on(a.host) or order.poll() is not None, 600, "the source to be empty", step=0.2)
    seconds = time.monotonic() - ordered
    output = "".join(order.communicate(timeout=120))
    expect(order.returncode == 0, f"the switchover exited with {order.returncode}: {output}")
    expect(guests_on(b.host, "--state-running") == names, f"B runs only {guests_on(b.host, '--state-running')}")
    left = set(guests_on(a.host, "--all")) & set(names)
    expect(not left, f"A still has {sorted(left)}")
    return seconds


def arrivals_beside_a_staged_guest(short):
    with two_hosts() as (a, b):
        start_bare(a, "waiting", "moving", "staged-later")
        stage(a, "waiting")
        expect_completed(a.migrate("moving", b.host))
        wait_only_on(b, "moving")
        stage(a, "staged-later")
        expect_completed(b.migrate("moving", a.host))
        wait_only_on(a, "moving")
        for name in "staged-later", "waiting":
            expect(states(a.lab, name) == {"A": "running", "B": "paused"}, f"{name} is {states(a.lab, name)}")
            expect_completed(a.ask("switchover", name, "--json"))
            wait_only_on(b, name)
        return "migrations in both directions, and a second staging"


def prepare_raises_the_pool(short):
    with two_hosts() as (a, b):
        start_bare(a, "first")
        succeed(a, "doctor", "--here", "--strict")
        start_bare(a, *numbered(14))
        [warning] = wait_until(lambda: pool_warnings(a), 60, "doctor to warn", step=1)
        expect("dwcp cluster prepare" in warning["remedy"], f"{warning}")
        succeed(a, "doctor", "--here")

        daemon = a.host.path("/run/libvirtd.pid").read_text()
        prepare(a)
        expect(max_workers(a.host) == PREPARED_WORKERS, f"the running daemon has {max_workers(a.host)} workers")
        expect(a.host.path("/run/libvirtd.pid").read_text() == daemon, "libvirtd was restarted")
        wait_until(lambda: not pool_warnings(a), 90, "the agent to notice the larger pool", step=1)

        # libvirt must read the file as `prepare` does: the first of two assignments counts.
        configuration = b.host.path("/etc/libvirt/libvirtd.conf")
        configuration.write_bytes(configuration.read_bytes() + b"max_workers = 30 # few\r\nmax_workers = 40\r\n")
        prepare(b)
        b.host.stop_libvirtd()
        b.host.start_libvirtd()
        expect(max_workers(b.host) == PREPARED_WORKERS, f"the restarted daemon has {max_workers(b.host)} workers")
        return warning["message"]


def more_guests_than_workers(short):
    names = numbered(DEFAULT_WORKERS + 2)
    with two_hosts() as (a, b):
        expect(max_workers(a.host) == DEFAULT_WORKERS, "the lab's libvirtd does not have the default pool")
        start_bare(a, *names)
        define(a.lab, a.host, "bystander")
        # Readiness is the subject of thirty_staged; each of the first three states occupies a worker.
        plan, found = stage_host(a, names, ("ready", "catching_up", "not_ready", "deferred"))
        staged = len(guests_on(b.host, "--state-paused"))
        expect(DEFAULT_WORKERS // 2 <= staged < DEFAULT_WORKERS, f"{staged} guests are staged: {found}")
        for command in "start", "suspend", "destroy":  # the first two need an ordinary worker
            a.host.virsh(command, "bystander")
        a.host.virsh("undefine", "bystander")
        succeed(a, "status", "--cluster")
        seconds = switch_over(a, b, plan, names)
        return f"{staged} of {len(names)} staged, libvirtd answers, the host empty {seconds:.1f} s after the order"


def thirty_staged(short):
    names = numbered(30)
    with two_hosts() as (a, b):
        for agent in a, b:
            prepare(agent)
            agent.stop()
            agent.start()
        start_bare(a, *names)
        began = time.monotonic()
        plan, _ = stage_host(a, names, ("ready",))
        staging_s = time.monotonic() - began
        expect(set(names) <= set(guests_on(b.host, "--state-paused")), f"B has only {guests_on(b.host)}")

        start_bare(a, "cancelled")
        stage(a, "cancelled")
        began = time.monotonic()
        succeed(a, "cancel", "cancelled")
        cancel_s = time.monotonic() - began
        wait_only_on(a, "cancelled")
        for command in "destroy", "undefine":  # a shut-off guest would keep the host from being drained
            a.host.virsh(command, "cancelled")

        seconds = switch_over(a, b, plan, names)
        return (f"{len(names)} guests ready in {staging_s:.1f} s, the host empty {seconds:.1f} s after the order; "
                f"a cancel beside them took {cancel_s:.2f} s")


CASES = [arrivals_beside_a_staged_guest, prepare_raises_the_pool, more_guests_than_workers, thirty_staged]
