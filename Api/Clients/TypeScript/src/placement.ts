/** The job of a create or a cancel. Without an id, the cluster chooses one. */
export interface JobTarget {
  db: string;
  collection: string;
  id?: string | null;
}

/** The start of the default secret of XXH3. */
const secretHex =
  'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f' +
  'cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c' +
  '3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
  'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364';
const secret = new DataView(Uint8Array.from(secretHex.match(/../g) ?? [], (pair) => parseInt(pair, 16)).buffer);
/** XXH3 has other formulas for other lengths. Such jobs are rare, and any node forwards them. */
const bytesMin = 17;
const bytesMax = 128;
const encoder = new TextEncoder();
const bytes = new Uint8Array(2 * bytesMax);
const input = new DataView(bytes.buffer);

/** Computes the vnode of a job as the nodes do. It is undefined without an id, and for very short or long names. */
export function vnodeOf({ db, collection, id }: JobTarget, vnodeCount: number): number | undefined {
  if (typeof id !== 'string') return undefined;
  let length = 0;
  for (const name of [db, collection, /^[^{]*\{([^}]+)\}/.exec(id)?.[1] ?? id]) {
    const { written } = encoder.encodeInto(name, bytes.subarray(length + 4));
    input.setUint32(length, written, true);
    length += 4 + written;
    if (length > bytesMax) return undefined;
  }
  return length < bytesMin ? undefined : Number(xxh3(length) % BigInt(vnodeCount));
}

function xxh3(length: number): bigint {
  let hash = BigInt(length) * 0x9e3779b185ebca87n;
  for (let at = 0; 2 * at < length; at += 16) hash += mix(at, 2 * at) + mix(length - at - 16, 2 * at + 16);
  hash = BigInt.asUintN(64, hash);
  hash = BigInt.asUintN(64, (hash ^ (hash >> 37n)) * 0x165667919e3779f9n);
  return hash ^ (hash >> 32n);
}

function mix(at: number, secretAt: number): bigint {
  const word = (offset: number) => input.getBigUint64(at + offset, true) ^ secret.getBigUint64(secretAt + offset, true);
  const product = word(0) * word(8);
  return BigInt.asUintN(64, product) ^ (product >> 64n);
}
