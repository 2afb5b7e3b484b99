// Configures oidc-provider with the clients and accounts that README.md lists.
import { createHash } from "node:crypto";
import Provider from "oidc-provider";

export const audience = "time-machine";

const groups = { operator: ["operators"], reader: ["readers"], service: ["operators"] };

/** Entra ID replaces more than 200 groups in this way. */
const claimsOf = (name) => (name === "crowded" ? { _claim_names: { groups: "src1" } } : { groups: groups[name] ?? [] });

/** The settings may change while the provider runs. The first key signs. */
export function createProvider(url, keys, settings) {
  const provider = new Provider(url, {
    jwks: { keys },
    cookies: { keys: ["only for tests"] },
    clients: clientsOf(settings.consoleUrl ? [settings.consoleUrl] : []),
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub }) }),
    extraTokenClaims: (_, token) => claimsOf(token.accountId ?? token.clientId),
    ttl: { AccessToken: () => settings.tokenSeconds, ClientCredentials: () => settings.tokenSeconds },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      deviceFlow: { enabled: true },
      revocation: { enabled: true },
      resourceIndicators: {
        defaultResource: () => `urn:${audience}`,
        useGrantedResource: () => true,
        getResourceServerInfo: (_, urn) =>
          ({ audience: urn.slice(4), scope: "", accessTokenFormat: "jwt", ...settings.api }),
      },
    },
  });

  // The built-in pages would load a font from the internet.
  provider.use(async (context, next) => {
    await next();
    if (typeof context.body === "string") context.body = context.body.replaceAll(/@import url\(.*?\);/g, "");
  });
  provider.use(requireProofOfDevices());
  return provider;
}

/** Demands PKCE in the device flow, as Keycloak does. */
function requireProofOfDevices() {
  const challenges = new Map();
  return async (context, next) => {
    await next();
    const { code_challenge, code_challenge_method, code_verifier = "", device_code } = context.oidc?.body ?? {};
    if (context.body?.device_code && code_challenge_method === "S256") {
      challenges.set(context.body.device_code, code_challenge);
    }
    if (device_code && challenges.get(device_code) !== createHash("sha256").update(code_verifier).digest("base64url")) {
      context.status = 400;
      context.body = { error: "invalid_grant", error_description: "PKCE verification failed" };
    }
  };
}

/** Shows the form, or signs in the account that the form has named. It consents without a form. */
export async function interact(provider, request, response, named) {
  const { params, session } = await provider.interactionDetails(request, response);
  const isForConsent = params.prompt === "consent" && session !== undefined;
  const accountId = isForConsent ? session.accountId : named;
  if (isForConsent && accountId === "cautious") {
    return provider.interactionFinished(request, response, { error: "access_denied" });
  }
  if (isForConsent && accountId === "waiting") {
    return response.end("An administrator must approve this request.");
  }
  if (accountId === null) {
    response.setHeader("Content-Type", "text/html");
    return response.end("<form><label>Account <input name=account></label><button>Continue</button></form>");
  }
  if (accountId === "refused") {
    const refusal = { error: "access_denied", error_description: "This account is locked." };
    return provider.interactionFinished(request, response, refusal);
  }

  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}

const clientsOf = (consoleUrls) => [
  {
    client_id: "people",
    application_type: "native",
    token_endpoint_auth_method: "none",
    grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
    redirect_uris: ["http://127.0.0.1/signed-in", ...consoleUrls],
    post_logout_redirect_uris: consoleUrls,
  },
  { client_id: "service", client_secret: "secret", grant_types: ["client_credentials"], response_types: [] },
];
