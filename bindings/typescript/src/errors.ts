import type { Migration, Plan, Problem } from "./generated.js";

/** The base of all errors of this package. */
export class DwcpError extends Error {
  override name = this.constructor.name;
  /** If true, the request may have been applied: retry it with the same idempotency key. */
  readonly temporary: boolean = false;
}

/** An agent's error response. */
export class ApiError extends DwcpError {
  constructor(
    readonly problem: Problem,
    readonly retryAfterMs = 0,
  ) {
    super(problem.detail);
  }
}
export class InvalidError extends ApiError {}
export class ForbiddenError extends ApiError {}
export class NotFoundError extends ApiError {}
export class ConflictError extends ApiError {}
export class UnavailableError extends ApiError {
  override readonly temporary = true;
}

/** A request without a complete response. It is temporary unless a certificate was rejected. */
export class ConnectionError extends DwcpError {
  override readonly temporary: boolean;
  constructor(agent: string, cause: Error & { code?: string }) {
    super(`${agent}: ${cause.message || cause.code}`, { cause });
    this.temporary = !/CERT|SIGNATURE|SSL/.test(cause.code ?? "");
  }
}

/** A migration or plan that ended without moving all of its guests. */
export class IncompleteError extends DwcpError {
  constructor(
    message: string,
    readonly result: Migration | Plan,
  ) {
    super(message);
  }
}
