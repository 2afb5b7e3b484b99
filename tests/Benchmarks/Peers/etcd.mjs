/** @import { Peer, Run } from './peer.js' */
import { connect } from 'node:http2';
import { findProgram, programVersion, startServer } from './servers.mjs';

const headers = {
  ':method': 'POST', ':path': '/etcdserverpb.KV/Put', 'content-type': 'application/grpc', te: 'trailers',
};

/**
 * Starts three nodes. All puts go to the leader, which saves etcd from forwarding them.
 * @param {Run} run
 * @returns {Promise<Peer>}
 */
export async function startEtcd({ port, directory }) {
  const etcd = findProgram('etcd', 'etcd-server');
  const nodes = [0, 1, 2].map((i) => ({
    name: `node${i}`, url: `http://127.0.0.1:${port + i}`, peerUrl: `http://127.0.0.1:${port + 3 + i}`,
  }));
  await Promise.all(nodes.map(({ name, url, peerUrl }) => startServer(etcd, [
    '--name', name, '--initial-cluster', nodes.map((node) => `${node.name}=${node.peerUrl}`).join(),
    '--listen-client-urls', url, '--advertise-client-urls', url,
    '--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl,
  ], /ready to serve client requests/, { cwd: directory })));
  const session = connect(await findLeader(nodes.map((node) => node.url)));
  return {
    note: `Three nodes of etcd ${programVersion(etcd)} ran, and their leader got the puts by gRPC.`,
    create: ({ id, meta }, delayMs) =>
      put(session, id, JSON.stringify({ route: 'later', trigger_time: Date.now() + delayMs, meta })),
    close: async () => session.destroy(),
  };
}

/** @param {string[]} urls */
async function findLeader(urls) {
  for (const url of urls) {
    if (/^etcd_server_is_leader 1$/m.test(await (await fetch(`${url}/metrics`)).text())) return url;
  }
  throw new Error('etcd has no leader.');
}

/**
 * Sends a PutRequest. Like RawConnection.cs, this avoids a client library, whose CPU the servers would lack.
 * @param {import('node:http2').ClientHttp2Session} session
 * @param {string} key
 * @param {string} value
 * @returns {Promise<void>}
 */
function put(session, key, value) {
  const frame = Buffer.from(`\0\0\0\0\0${field(1, key)}${field(2, value)}`, 'latin1');
  frame.writeUInt32BE(frame.length - 5, 1);
  return new Promise((resolve, reject) => {
    let status = 'none';
    session.request(headers)
      .on('trailers', (trailers) => (status = String(trailers['grpc-status'])))
      .on('close', () => (status === '0' ? resolve() : reject(new Error(`A put failed. Its status is ${status}.`))))
      .on('error', reject)
      .resume()
      .end(frame);
  });
}

/**
 * Encodes a field of Protocol Buffers that holds fewer than 16,384 ASCII characters.
 * @param {number} number
 * @param {string} text
 */
function field(number, text) {
  const length = text.length < 128 ? [text.length] : [128 | (text.length & 127), text.length >> 7];
  return String.fromCharCode((number << 3) | 2, ...length) + text;
}
