// Explains the outcomes of attempts. docs/troubleshooting.md and docs/webhooks.md define them.
export interface Outcome {
  status?: number | null;
  error?: string | null;
  message?: string | null;
}

const checkAddress = "Check the route's address.";
const checkCredentials = "Credentials are missing or wrong. Check the route's headers and secrets.";

const byStatus: Record<number, string> = {
  401: checkCredentials,
  403: checkCredentials,
  404: `It does not know this path. ${checkAddress}`,
  405: "It does not accept the route's method.",
  410: "This status ends a job without further attempts.",
  413: "The job's data is too large for it.",
  429: "It asks for fewer requests.",
  502: "It is unavailable.",
  503: "It is unavailable.",
  504: "It is unavailable.",
};

const byError: Record<string, string> = {
  timeout: "The attempt began, but had no result within the route's timeout.",
  broken: "The connection broke after the request was sent.",
  "response: not HTTP": "The recipient's response is not HTTP. Check the port of the route's address.",
  "connect: refused": `Nothing listens on this port of the recipient's machine. ${checkAddress}`,
  "connect: closed": "The recipient closed the connection before the request arrived.",
  "connect: timeout": "The recipient's machine does not respond. A firewall may drop the packets.",
  "connect: unreachable": "The recipient's network cannot be reached from the nodes.",
  "connect: certificate expired": "The recipient's certificate has expired, or is not valid yet.",
  "connect: certificate of another name": "The recipient's certificate does not name the host of the route's address.",
  "connect: unknown issuer": "The issuer of the recipient's certificate is unknown. Add it to the route's authorities.",
  "connect: no TLS": "The recipient does not use TLS on this port. Use its TLS port, or http:// in the route.",
  "connect: TLS handshake failed": "TLS failed. The recipient may require a client certificate.",
  "connect: unusable certificate of the route": "The route's client certificate or authorities cannot be read.",
  connect: "No connection to the recipient could be made.",
  "dns: no such name": `The host name does not exist. ${checkAddress}`,
  "dns: no response": "The name server did not respond.",
  "proxy: no connection": "The proxy for webhooks cannot be reached.",
  "proxy: refused": "The proxy refused to connect to the recipient.",
  "route: no key for its credentials": "The node lacks the encryption key for the route's headers and secrets.",
  target_forbidden: "Nodes must not send to this address. The setting Webhooks:AllowNetworks can allow it.",
  leader_lost: "The node that sent the request failed, or lost its leadership, before it knew the outcome.",
  lease_expired: "The worker did not extend its lease or report a result in time. It may have stopped.",
  worker: "The worker reported a failure.",
  postponed: "The worker postponed the job, or was stopped while it ran. That does not count as a failure.",
  declined: "The worker did not begin the job. Usually it has no handler for the job's type. That does not count as a "
    + "failure, but the route's time for retries still ends the job.",
  in_doubt: "It was in doubt after a loss of data, so it may have run before.",
  route_deleted: "The route was deleted. Create it again, and then redrive the job.",
};

const shortWords: Record<string, string> = { worker: "failed", lease_expired: "lease expired" };

/** Returns whether a worker has given the job back without a failure. */
export const isHandedBack = ({ error }: Outcome) => error === "postponed" || error === "declined";

/** Returns a few words, such as "HTTP 500" or "connect: refused". */
export function shortReason({ status, error }: Outcome): string {
  if (status && (!error || error === "status")) return `HTTP ${status}`;
  return shortWords[error ?? ""] ?? error ?? "";
}

/** Returns what happened, and what to do about it. */
export function longReason({ status, error, message }: Outcome): string {
  if (error && error !== "status") return byError[error] ?? `The attempt failed: ${error}.`;
  if (!status) return "";
  const otherAdvice = status < 300 ? ""
    : status < 400 ? `Redirects are not followed. ${checkAddress}`
    : message ? "" : "Its log may show why.";
  const advice = byStatus[status] ?? otherAdvice;
  return `The recipient responded with status ${status}. ${advice}`.trim();
}
