// The TypeScript SDK's side of sdk_test.py.
import { Client, ConnectionError, ForbiddenError, IncompleteError } from "dwcp";

const [name, path, ...agents] = process.argv.slice(2);
const client = new Client(agents.length > 0 ? { pki: path, agents } : { socket: path });
const order = { guest: "web-2", to: "host-c" };
const slow = { ...order, bandwidth_max_bps: 1e6 };

const cases: Record<string, () => Promise<void>> = {
  async list() {
    for await (const guest of client.allGuests({ host: "host-b", protected: false, limit: 1 })) console.log(guest.name);
  },
  async migrate() {
    const ended = await client.waitMigration((await client.createMigration(order)).id);
    console.log(`${ended.outcome}\n${ended.report?.bytes_memory}`);
  },
  async follow() {
    const { id } = await client.createMigration(slow);
    console.log((await client.waitMigration(id, { onProgress: (now) => console.log(now.progress?.phase) })).outcome);
  },
  async cancel() {
    const { id } = await client.createMigration(slow);
    const signal = AbortSignal.timeout(300);
    await client.waitMigration(id, { signal }).catch((error) => error === signal.reason && console.log("wait aborted"));
    console.log((await client.cancelMigration(id)).state);
    await client.waitMigration(id).catch((error) => {
      if (error instanceof IncompleteError && "outcome" in error.result) console.log(error.result.outcome);
    });
  },
  async hold() {
    await client.holdHost("host-b", { reason: "fans & more" });
  },
  async evacuate() {
    const traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    const { id } = await client.startPlan({ evacuate: "host-b" }, { idempotencyKey: "drain", traceparent });
    console.log(`${(await client.waitPlan(id)).moves.length}\n${(await client.getTrace(id)).trace_id}`);
  },
  async replicate() {
    await client.replicateGuest("web-2", { to: "site-3", rpo_s: 4 });
    console.log((await client.waitReplication("web-2", (now) => now.point_count > 0)).to);
    await client.createDrill({ guest: "web-2" });
    console.log((await client.waitReplication("web-2", (now) => now.drills[0].state !== "running")).drills[0].state);
  },
  async failover() {
    const point = (await client.getReplication("web-2")).points[0].time;
    const [guest] = (await client.createFailover({ site: "site-2", point, confirm_lost: true })).guests;
    console.log((await client.waitReplication(guest.uuid, (now) => now.from === guest.to)).from);
    console.log((await client.stopReplication("web-2")).state);
  },
  async events() {
    for await (const { event, data } of client.events()) {
      if (event === "snapshot") console.log(event, data.cluster.answered_by);
      if (event === "guest") console.log(data.name, data.host);
    }
  },
};

await cases[name]().catch((error) => {
  if (error instanceof ForbiddenError) console.log("forbidden");
  else console.log(error instanceof ConnectionError && !error.temporary ? "no connection" : error);
});
