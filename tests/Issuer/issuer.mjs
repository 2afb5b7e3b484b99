// An OpenID Connect issuer on loopback, with requests under /test that control it.
import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { json } from "node:stream/consumers";
import { calculateJwkThumbprint, exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from "jose";
import { audience, createProvider, interact } from "./provider.mjs";

export async function startIssuer({ consoleUrl, pem } = {}) {
  const server = pem ? createSecureServer({ cert: pem, key: pem }) : createServer();
  server.keepAliveTimeout = 0;
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `${pem ? "https" : "http"}://127.0.0.1:${server.address().port}`;
  const settings = { consoleUrl, tokenSeconds: 3_600, isDown: false };
  const counts = {};
  let key = await createKey();
  let provider = createProvider(url, [key], settings);

  const controls = {
    "/test/set": (changes) => Object.assign(settings, changes),
    "/test/count": ({ path }) => counts[path] ?? 0,
    "/test/sign": ({ claims, signer }) => sign({ iss: url, aud: audience, ...claims }, signer, key),
    "/test/rotate": async ({ keepsOld }) => {
      const kept = keepsOld ? [key] : [];
      key = await createKey();
      provider = createProvider(url, [key, ...kept], settings);
      return key.kid;
    },
  };
  server.on("request", async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, url);
    counts[pathname] = (counts[pathname] ?? 0) + 1;
    if (pathname in controls) return response.end(JSON.stringify(await controls[pathname](await json(request))));
    if (settings.isDown) return response.writeHead(502).end("<h1>Bad Gateway</h1>");
    if (settings.tokenError && pathname === "/token") return refuse(response, settings.tokenError);
    if (!pathname.startsWith("/interaction/")) return provider.callback()(request, response);
    return interact(provider, request, response, searchParams.get("account"))
      .catch((error) => response.writeHead(400).end(String(error)));
  });
  return { url, settings, counts, stop: () => server.close().closeAllConnections() };
}

function refuse(response, error) {
  response.writeHead(400, { "Content-Type": "application/json", "Access-Control-Allow-Origin": "*" });
  response.end(error === "no body" ? "" : JSON.stringify({ error }));
}

async function createKey() {
  const { privateKey } = await generateKeyPair("RS256", { extractable: true });
  const key = await exportJWK(privateKey);
  return { ...key, kid: await calculateJwkThumbprint(key) };
}

async function sign(claims, signer, key) {
  const payload = Object.fromEntries(Object.entries(claims).filter(([, value]) => value !== null));
  const signWith = (secret, alg, kid) => new SignJWT(payload).setProtectedHeader({ alg, kid }).sign(secret);
  switch (signer) {
    case "issuer": return signWith({ ...key }, "RS256", key.kid);
    case "other key": return signWith(await createKey(), "RS256", "other");
    case "other key, same id": return signWith(await createKey(), "RS256", key.kid);
    case "symmetric": return signWith(Buffer.from(key.n, "base64url"), "HS256", key.kid);
    case "none": return new UnsecuredJWT(payload).encode();
    default: throw new Error(`The signer ${signer} is not known.`);
  }
}
