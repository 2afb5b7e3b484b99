/**
 * A worker is degraded while its pulls or reports fail, and unhealthy after 10 s of that. It is also unhealthy if a
 * node refuses it, or if a handler is abandoned. It is degraded while due jobs wait, and no slot was free for a minute.
 */
export type HealthStatus = 'healthy' | 'degraded' | 'unhealthy';

/** The health of one worker. */
export interface WorkerHealth {
  route: string;
  status: HealthStatus;
  /** Why it is not healthy. */
  problems: string[];
  /** The handlers that run, without the abandoned ones. */
  runningCount: number;
  /** The handlers that did not end within 5 s after their signal was aborted, and still run. */
  abandonedCount: number;
}

/** The health of a client's workers. */
export interface Health {
  /** The worst status of all. */
  status: HealthStatus;
  workers: WorkerHealth[];
}

interface Worker {
  readonly route: string;
  readonly health: WorkerHealth;
  run(): Promise<void>;
}

const worstFirst = ['unhealthy', 'degraded'] as const;

/** The workers of a client. One that has rejected stays until its route gets another one. */
export class Workers {
  readonly #running = new Set<Worker>();
  readonly #failed = new Map<string, Worker>();

  get health(): Health {
    const workers = [...this.#running, ...this.#failed.values()].map((worker) => worker.health);
    const worst = worstFirst.find((status) => workers.some((worker) => worker.status === status));
    return { status: worst ?? 'healthy', workers };
  }

  async run(worker: Worker): Promise<void> {
    this.#failed.delete(worker.route);
    this.#running.add(worker);
    try {
      await worker.run();
    } catch (error) {
      this.#failed.set(worker.route, worker);
      throw error;
    } finally {
      this.#running.delete(worker);
    }
  }
}
