import { DwcpError, IncompleteError } from "./errors.js";
import { eventKinds, Operations } from "./generated.js";
import type { Event, Migration, Plan, PlanOrder, Replication } from "./generated.js";
import { type CallOptions, sleep } from "./transport.js";

export interface WaitOptions<T> {
  /** Ends the wait. It does not cancel the migration or plan. */
  signal?: AbortSignal;
  onProgress?: (current: T) => void;
}

const pollIntervalMs = 250;

function rethrowUnlessTemporary(error: unknown): undefined {
  if (!(error instanceof DwcpError && error.temporary)) throw error;
}

async function poll<T>(get: () => Promise<T>, ended: (current: T) => boolean, options: WaitOptions<T>): Promise<T> {
  for (; ; await sleep(pollIntervalMs, options.signal)) {
    const current = await get().catch(rethrowUnlessTemporary);
    if (current === undefined) continue;
    options.onProgress?.(current);
    if (ended(current)) return current;
  }
}

/** Skips kinds of events that this version does not know. */
async function* parseEvents(chunks: AsyncIterable<string>): AsyncGenerator<Event> {
  let partial = "";
  let fields: Record<string, string> = {};
  for await (const chunk of chunks) {
    const lines = chunk.split("\n");
    lines[0] = partial + lines[0];
    partial = lines.pop() ?? "";
    for (const line of lines) {
      const field = /^(id|event|data): ?/.exec(line);
      if (field) fields[field[1]] = line.slice(field[0].length);
      if (line !== "") continue;
      if (eventKinds.includes(fields.event)) yield { ...fields, data: JSON.parse(fields.data) as unknown } as Event;
      fields = {};
    }
  }
}

/** A client for a dwcp cluster. */
export class Client extends Operations {
  /** Creates a plan and runs it. */
  async startPlan(order: PlanOrder, options: CallOptions = {}): Promise<Plan> {
    const { id } = await this.createPlan(order, options);
    return this.runPlan(id, { ...options, idempotencyKey: options.idempotencyKey && `${options.idempotencyKey}/run` });
  }

  /** Returns the completed migration, or throws {@link IncompleteError}. It outlasts outages. */
  async waitMigration(id: string, options: WaitOptions<Migration> = {}): Promise<Migration> {
    const migration = await poll(() => this.getMigration(id, options), ({ state }) => state === "ended", options);
    const { guest, outcome, reason } = migration;
    if (outcome === "completed") return migration;
    throw new IncompleteError(`migration of ${guest} not completed (${outcome}): ${reason}`, migration);
  }

  /** Returns the ended plan, or throws {@link IncompleteError} if it left guests behind. It outlasts outages. */
  async waitPlan(id: string, options: WaitOptions<Plan> = {}): Promise<Plan> {
    const ended = ({ state, moves }: Plan) =>
      (state === "ended" || state === "cancelled") && moves.every((move) => move.state !== "running");
    const plan = await poll(() => this.getPlan(id, options), ended, options);
    const left = [...plan.stay, ...plan.moves.filter(({ state }) => state !== "completed")];
    if (left.length === 0) return plan;
    const reasons = left.map(({ guest, reason }) => `${guest}: ${reason || "cancelled"}`);
    throw new IncompleteError(`plan for ${plan.subject} not completed: ${reasons.join("; ")}`, plan);
  }

  /** Polls a guest's replication until `done` returns true. It outlasts outages. */
  waitReplication(
    guest: string,
    done: (current: Replication) => boolean,
    options: WaitOptions<Replication> = {},
  ): Promise<Replication> {
    return poll(() => this.getReplication(guest, options), done, options);
  }

  /**
   * Yields a snapshot and then each change. Once connected, it outlasts outages, and continues with the missed events
   * or a new snapshot.
   */
  async *events({ signal }: Pick<CallOptions, "signal"> = {}): AsyncGenerator<Event> {
    for (let lastId = ""; ; await sleep(pollIntervalMs, signal)) {
      const request = { method: "GET", path: "/v1/events", headers: { "Last-Event-ID": lastId } };
      try {
        for await (const event of parseEvents(await this.retry(signal, (agent) => this.open(agent, request, signal)))) {
          lastId = event.id;
          yield event;
        }
      } catch (error) {
        signal?.throwIfAborted();
        if (lastId === "") throw error;
        rethrowUnlessTemporary(error);
      }
    }
  }
}
