export { Client, type WaitOptions } from "./client.js";
export * from "./errors.js";
export type * from "./generated.js";
export type { CallOptions, Config } from "./transport.js";
