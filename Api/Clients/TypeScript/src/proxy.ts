import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { Readable, type Duplex } from 'node:stream';
import tls from 'node:tls';
import { urlToHttpOptions } from 'node:url';

const connectMsMax = 10_000;
const statusesWithoutBody = [204, 205, 304];
/** As in Node's global agent, an idle connection is closed after 5 s. */
const pooling = { keepAlive: true, timeout: 5_000 };

/** Sends requests through an HTTP proxy, and reuses its connections. Node's fetch has no setting for that. */
export class HttpProxy {
  readonly #module: typeof http | typeof https;
  readonly #address: https.RequestOptions;
  readonly #headers: Record<string, string> = {};
  readonly #plain: http.Agent;
  readonly #tunnels: https.Agent;

  constructor(url: URL) {
    const { hostname, port, auth } = urlToHttpOptions(url);
    this.#module = url.protocol === 'https:' ? https : http;
    // Without servername, TLS would expect the name in the header Host, which is that of the node.
    this.#address = { hostname, port, servername: serverNameOf(hostname!) };
    if (auth) this.#headers['proxy-authorization'] = `Basic ${Buffer.from(auth).toString('base64')}`;
    this.#plain = new this.#module.Agent(pooling);
    this.#tunnels = Object.assign(new https.Agent(pooling), {
      createConnection: (target: https.RequestOptions, end: (error: unknown, socket?: Duplex) => void) => {
        this.#openTunnel(target.host!, Number(target.port)).then((socket) => end(null, socket), end);
      },
    });
  }

  async send(url: URL, init: RequestInit): Promise<Response> {
    const request = this.#requestOf(url, init);
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      request.on('response', resolve).on('error', reject).end(init.body ?? undefined);
    });
    const status = response.statusCode!;
    const headers = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
    if (!statusesWithoutBody.includes(status)) {
      return new Response(Readable.toWeb(response) as ReadableStream, { status, headers });
    }
    response.resume();
    return new Response(null, { status, headers });
  }

  #requestOf(url: URL, init: RequestInit): http.ClientRequest {
    const headers: Record<string, string> = { host: url.host };
    new Headers(init.headers).forEach((value, name) => (headers[name] = value));
    const options = { method: init.method, signal: init.signal ?? undefined };
    if (url.protocol === 'https:') return https.request(url, { ...options, headers, agent: this.#tunnels });
    Object.assign(headers, this.#headers);
    return this.#module.request({ ...this.#address, ...options, headers, path: url.href, agent: this.#plain });
  }

  async #openTunnel(host: string, port: number): Promise<Duplex> {
    const path = isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`;
    const headers = { ...this.#headers, host: path };
    const request = this.#module.request({ ...this.#address, method: 'CONNECT', path, headers, agent: false });
    request.setTimeout(connectMsMax, () => request.destroy(new Error('the proxy opened no tunnel in time')));
    const [response, socket] = (await once(request.end(), 'connect')) as [http.IncomingMessage, tls.TLSSocket];
    socket.setTimeout(0);
    if (response.statusCode === 200) return secure(socket, host);
    socket.destroy();
    throw new Error(`the proxy refused a tunnel with the status ${response.statusCode}`);
  }
}

/** Completes the handshake first, because Node refuses a socket that has unread bytes when a request gets it. */
async function secure(tunnel: Duplex, host: string): Promise<tls.TLSSocket> {
  const socket = tls.connect({ socket: tunnel, host, servername: serverNameOf(host) });
  const limit = setTimeout(() => socket.destroy(new Error('the TLS handshake did not end in time')), connectMsMax);
  await once(socket, 'secureConnect').finally(() => clearTimeout(limit));
  return socket;
}

/** TLS allows no IP address as the name of a server. */
function serverNameOf(host: string): string {
  return isIP(host) ? '' : host;
}
