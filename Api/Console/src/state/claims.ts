import type { Issuer } from "../api/types";
import { Store } from "./store";

export type Claims = Record<string, unknown>;

/** The issuers and audiences that the node accepts. */
export const acceptedIssuers = new Store<NonNullable<Issuer["accepted"]>>([]);

/** The claims of the token that the sign-in page explains. Null for an opaque token, and undefined for none. */
export const refusedClaims = new Store<Claims | null | undefined>(undefined);

/** Returns null unless the token has the form of a signed JWT. Only a node verifies it. */
export function claimsOf(token: string): Claims | null {
  const parts = token.split(".");
  if (parts.length !== 3) return null;
  try {
    const binary = atob(parts[1]!.replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(binary, (letter) => letter.charCodeAt(0));
    const claims: unknown = JSON.parse(new TextDecoder().decode(bytes));
    return typeof claims === "object" ? (claims as Claims | null) : null;
  } catch {
    // An opaque token may have dots too.
    return null;
  }
}
