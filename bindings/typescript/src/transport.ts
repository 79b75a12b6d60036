import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";

import * as errors from "./errors.js";
import type { Problem } from "./generated.js";

/** How to reach a cluster; by default through the local agent's control socket. */
export interface Config {
  /** HOST or HOST:PORT addresses. The client fails over between them. */
  agents?: string[];
  /** The directory with node.pem, node.key and ca.pem, as `dwcp pki issue` writes it; or their contents. */
  pki?: string | { cert: string; key: string; ca: string };
  /** A control socket, in place of `agents`. */
  socket?: string;
  /** How often a request is sent: 10 by default, and at least once per agent. */
  attempts?: number;
}

export interface CallOptions {
  /** Aborts the call. It does not cancel a migration or plan. */
  signal?: AbortSignal;
  /** Replaces the random key, so that a call can be repeated after your program restarts. */
  idempotencyKey?: string;
  /** Makes the call's spans join your trace (W3C Trace Context). */
  traceparent?: string;
}

interface Request {
  method: string;
  path: string;
  query?: Record<string, string | number | boolean | string[] | undefined>;
  body?: object;
  headers?: Record<string, string>;
}

const connectTimeoutMs = 5_000;
const silenceMaxMs = 45_000; // event streams send a comment every 15 s
const pauseMaxMs = 2_000;
const errorClasses: [number[], typeof errors.ApiError][] = [
  [[400, 413, 422], errors.InvalidError],
  [[403], errors.ForbiddenError],
  [[404], errors.NotFoundError],
  [[409], errors.ConflictError],
  [[429, 502, 503, 504], errors.UnavailableError],
];

export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await setTimeout(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
}

function urlOf(agent: string): string {
  const url = `https://${agent}${/:\d+$/.test(agent) ? "" : ":4700"}`;
  if (agent.includes("/") || !URL.canParse(url)) {
    throw new TypeError(`invalid agent '${agent}'; expected HOST or HOST:PORT`);
  }
  return url;
}

function targetOf({ path, query = {} }: Request): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined);
  const parts = pairs.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return parts.length > 0 ? `${path}?${parts.join("&")}` : path;
}

function refusal({ statusCode: status = 0, statusMessage: title = "", headers }: http.IncomingMessage, body: string) {
  const problem =
    headers["content-type"] === "application/problem+json"
      ? (JSON.parse(body) as Problem)
      : { type: "about:blank", title, status, detail: `${status} ${title}`, code: 0 };
  const retryAfterMs = 1000 * Number(headers["retry-after"]);
  if (retryAfterMs > 0) return new errors.UnavailableError(problem, retryAfterMs);
  const Class = errorClasses.find(([statuses]) => statuses.includes(status))?.[1] ?? errors.ApiError;
  return new Class(problem);
}

async function* chunksOf(agent: string, response: http.IncomingMessage): AsyncGenerator<string> {
  try {
    yield* response.setEncoding("utf8");
  } catch (error) {
    throw new errors.ConnectionError(agent, error as Error);
  }
}

/** Connections, failover and retries. */
export class Transport {
  readonly #config: Config;
  readonly #urls: string[];
  readonly #pool: http.Agent;
  #current = 0;

  constructor(config: Config = {}) {
    const urls = (config.agents ?? []).map(urlOf);
    const remote = urls.length > 0;
    if (remote !== Boolean(config.pki) || (remote && config.socket)) {
      throw new TypeError("set either socket, or agents with pki");
    }
    this.#config = config;
    this.#urls = remote ? urls : ["http://dwcp"];
    this.#pool = remote
      ? new https.Agent({ keepAlive: true, minVersion: "TLSv1.3", ALPNProtocols: ["http/1.1"] })
      : new http.Agent({ keepAlive: true });
  }

  /** Closes all connections. Migrations and plans continue. */
  close(): void {
    this.#pool.destroy();
  }

  protected async call<T>(request: Request, { signal, idempotencyKey, traceparent }: CallOptions = {}): Promise<T> {
    const headers: Record<string, string> = { "Content-Type": "application/json" };
    if (traceparent) headers.traceparent = traceparent;
    if (request.method !== "GET") headers["Idempotency-Key"] = idempotencyKey || randomUUID();
    const body = await this.retry(signal, async (agent, count) => {
      if (request.method !== "GET" && !idempotencyKey) headers["Dwcp-Attempt"] = String(count);
      return text(await this.open(agent, { ...request, headers }, signal));
    });
    return JSON.parse(body) as T;
  }

  /** Repeats `attempt` after temporary errors, each time with the next agent. */
  protected async retry<T>(
    signal: AbortSignal | undefined,
    attempt: (agent: string, count: number) => Promise<T>,
  ): Promise<T> {
    for (let count = 1, index = this.#current; ; count++) {
      try {
        return await attempt(this.#urls[index], count);
      } catch (error) {
        signal?.throwIfAborted();
        if (!(error instanceof errors.ConnectionError || error instanceof errors.UnavailableError)) throw error;
        this.#current = index = (index + 1) % this.#urls.length;
        if (count >= this.#urls.length && (count >= (this.#config.attempts ?? 10) || !error.temporary)) throw error;
        const wanted = error instanceof errors.ApiError ? error.retryAfterMs : 0;
        await sleep(Math.max(wanted, Math.min(50 * 2 ** count, pauseMaxMs)), signal);
      }
    }
  }

  protected async open(agent: string, request: Request, signal?: AbortSignal): Promise<AsyncIterable<string>> {
    const { method, headers, body } = request;
    const options = { ...(await this.#access()), agent: this.#pool, path: targetOf(request), method, headers, signal };
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const sent = (this.#config.pki ? https : http).request(agent, { ...options, timeout: connectTimeoutMs }, resolve);
      sent.setTimeout(silenceMaxMs, () => sent.destroy(new Error("timed out")));
      sent.on("error", (error) => reject(new errors.ConnectionError(agent, error)));
      sent.end(body && JSON.stringify(body));
    });
    const chunks = chunksOf(agent, response);
    if ((response.statusCode ?? 0) >= 300) throw refusal(response, await text(chunks));
    return chunks;
  }

  // Files are read for each request, so that a renewal needs no restart.
  async #access(): Promise<https.RequestOptions> {
    const { pki, socket = "/run/dwcp/control.sock" } = this.#config;
    if (typeof pki !== "string") return pki ?? { socketPath: socket };
    const [cert, key, ca] = await Promise.all(["node.pem", "node.key", "ca.pem"].map((name) => readFile(join(pki, name))));
    return { cert, key, ca };
  }
}
