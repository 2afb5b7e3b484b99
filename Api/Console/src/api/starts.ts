// Only the same request with the same key can complete a failed start. A new operation would cover some jobs again.
import { itemName } from "../state/storage";
import { ApiError, ok, rest } from "./client";
import type { OperationChange, OperationSpec } from "./types";

export interface Start {
  db: string;
  idempotencyKey: string;
  body: OperationSpec;
}

/** Returns the id of the operation that a failed start may have begun on some vnodes. */
export const operationOf = (error: unknown) =>
  (error instanceof ApiError && error.problem?.details?.operation) || undefined;

const itemOf = (id: string) => itemName(`start-${id}`);

/** Starts an operation. If that fails on some vnodes, the request is kept until the tab is closed. */
export async function startOperation(start: Start): Promise<OperationChange> {
  const params = { path: { db: start.db }, header: { "Idempotency-Key": start.idempotencyKey } };
  try {
    return await ok(rest.POST("/operation/{db}", { params, body: start.body }));
  } catch (error) {
    const id = operationOf(error);
    if (id) sessionStorage.setItem(itemOf(id), JSON.stringify(start));
    throw error;
  }
}

export const failedStart = (id: string) => JSON.parse(sessionStorage.getItem(itemOf(id)) ?? "null") as Start | null;
