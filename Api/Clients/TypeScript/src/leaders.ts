import { vnodeOf, type JobTarget } from './placement.js';

export const leadsHeader = 'time-machine-leads';
const refreshMs = 1_000;
/** No job is aimed at a node for this time after it has failed, or until it responds. */
const avoidMs = 60_000;

/**
 * Remembers which of the configured addresses leads each vnode. A node reports only its own vnodes, so the client never
 * learns another address. A wrong entry only costs a forward between nodes.
 */
export class Leaders {
  #nodes: (number | undefined)[] = [];
  readonly #askAt: number[];

  constructor(nodeCount: number) {
    this.#askAt = new Array<number>(nodeCount).fill(nodeCount > 1 ? 0 : Infinity);
  }

  /** Returns the job's leader, or else a node that can be asked whether it leads the job. */
  of(job: JobTarget): number | undefined {
    const vnode = this.#nodes.length > 0 ? vnodeOf(job, this.#nodes.length) : undefined;
    if (vnode === undefined) return undefined;
    const node = this.#nodes[vnode] ?? this.#askAt.findIndex((at) => at <= performance.now());
    return node < 0 ? undefined : node;
  }

  /** Returns whether the next request should ask a node for its vnodes. */
  beginRefresh(node: number): boolean {
    const isDue = this.#askAt[node] <= performance.now();
    if (isDue) this.#askAt[node] = performance.now() + avoidMs;
    return isDue;
  }

  /** Reads the number of vnodes, a colon, and one bit for each vnode in base64. Ignores other forms. */
  read(node: number, header: string | null): void {
    const parts = /^(\d{1,4}):([A-Za-z\d+/]*)=*$/.exec(header ?? '');
    if (!parts || parts[2].length % 4 === 1) return;
    const bits = atob(parts[2]);
    this.#askAt[node] = performance.now() + refreshMs;
    this.#nodes = Array.from({ length: Number(parts[1]) }, (_, vnode) => {
      if ((bits.charCodeAt(vnode >> 3) >> (vnode & 7)) & 1) return node;
      return this.#nodes[vnode] === node ? undefined : this.#nodes[vnode];
    });
  }

  avoid(node: number): void {
    this.#askAt[node] = Math.max(this.#askAt[node], performance.now() + avoidMs);
    this.#nodes = this.#nodes.map((leader) => (leader === node ? undefined : leader));
  }
}
