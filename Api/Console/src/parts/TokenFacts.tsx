import type { VNode } from "preact";
import { acceptedIssuers, type Claims } from "../state/claims";
import { Facts, Note } from "./basics";

/** Explains a refusal: the issuers that the node accepts, and the claims of the token unless it is opaque. */
export function TokenFacts({ claims }: { claims: Claims | null }): VNode {
  return (
    <section class="token-facts" aria-label="Details of the refusal">
      {claims && hasOmittedGroups(claims) && (
        <Note tone="warn">The issuer has left out the groups, as Entra ID does above 200. Grant by roles instead.</Note>
      )}
      {acceptedIssuers.value.length > 0 && <h2>The node accepts</h2>}
      {acceptedIssuers.value.map(({ issuer, audience, audience_claim }, index) => (
        <Facts key={index} facts={textsOf({ iss: issuer, [audience_claim]: audience })} />
      ))}
      {claims && <h2>Your token has</h2>}
      {claims && <Facts facts={{ iss: "(none)", aud: "(none)", ...textsOf(claims) }} />}
    </section>
  );
}

const hasOmittedGroups = ({ _claim_names, hasgroups }: Claims): boolean =>
  hasgroups === true || (_claim_names as Claims | undefined)?.groups !== undefined;

const textsOf = (claims: Claims): Record<string, string> =>
  Object.fromEntries(Object.entries(claims).map(([name, value]) => [name, textOf(value)]));

/** A claim may hold another token. */
const textOf = (value: unknown): string => JSON.stringify(value).replace(/eyJ[\w.-]{16,}/g, "[token]");
