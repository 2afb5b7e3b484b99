import type { Client } from 'openapi-fetch';
import { dataOf, dataUnless, itemsOf } from './responses.js';
import type { paths } from './schema.js';
import { toRest, type Schemas, type WithDates } from './values.js';

const all = '/schedule/{db}/{collection}';
const one = `${all}/{id}` as const;

/** The operations on the recurring schedules of one collection. */
export class Schedules {
  constructor(private readonly api: Client<paths>, private readonly path: { db: string; collection: string }) {}

  /** Creates a schedule, or replaces its definition. An equal definition changes nothing. */
  async put(id: string, schedule: WithDates<Schemas['ScheduleSpec']>): Promise<Schemas['WrittenSchedule']> {
    return dataOf(this.api.PUT(one, { ...this.#gathered(id), body: toRest(schedule) }));
  }

  /** Changes only the given fields. null resets a field. */
  async patch(id: string, patch: WithDates<Schemas['SchedulePatch']>): Promise<Schemas['ScheduleChange']> {
    return dataOf(this.api.PATCH(one, { ...this.#schedule(id), body: toRest(patch) }));
  }

  /** Reads a schedule; undefined if none has this id. */
  get(id: string): Promise<Schemas['Schedule'] | undefined> {
    return dataUnless('E070', this.api.GET(one, this.#schedule(id)));
  }

  /** Lists schedules, in no particular order. Pages are read as the caller proceeds. */
  list(): AsyncGenerator<Schemas['Schedule']> {
    return itemsOf((query) => this.api.GET(all, { params: { path: this.path, query } }), (page) => page.schedules);
  }

  /** Deletes a schedule, and returns whether it existed. Its jobs that are already due go on. */
  async delete(id: string): Promise<boolean> {
    return (await dataUnless('E070', this.api.DELETE(one, this.#gathered(id)))) !== undefined;
  }

  /** Stops a schedule until it is resumed. Its jobs that are already due go on. */
  pause(id: string): Promise<Schemas['ScheduleChange']> {
    return dataOf(this.api.POST(`${one}/pause`, this.#schedule(id)));
  }

  /** Ends a pause. The field `missed` decides about the times that have passed. */
  resume(id: string): Promise<Schemas['ScheduleChange']> {
    return dataOf(this.api.POST(`${one}/resume`, this.#schedule(id)));
  }

  /**
   * Creates an extra job that is due now, even during a pause. An unfinished job causes E005, unless the schedule
   * allows an overlap. `ifIdle` overrides that policy, so `false` forces the run.
   */
  run(id: string, { ifIdle }: { ifIdle?: boolean } = {}): Promise<Schemas['JobChange']> {
    const params = { ...this.#schedule(id).params, query: ifIdle === undefined ? {} : { if_idle: ifIdle } };
    return dataOf(this.api.POST(`${one}/run`, { params }));
  }

  /** Creates the missing jobs of a past range. The range includes both ends, and may have up to 1,000 times. */
  async backfill(id: string, from: Date | number | string, to: typeof from): Promise<Schemas['BackfillResult']> {
    const body = toRest<object>({ from, to }) as Schemas['Backfill'];
    return dataOf(this.api.POST(`${one}/backfill`, { ...this.#schedule(id), body }));
  }

  /** Computes the next times of a timing. It stores nothing. */
  async preview(timing: WithDates<Schemas['SchedulePreview']>): Promise<Schemas['ScheduleTime'][]> {
    return (await this.explain(timing)).times;
  }

  /** Works like preview, but also returns the timing's description and warning. */
  async explain(timing: WithDates<Schemas['SchedulePreview']>): Promise<Schemas['ScheduleTimes']> {
    return dataOf(this.api.POST(`${all}/preview`, { params: { path: this.path }, body: toRest(timing) }));
  }

  /** openapi-fetch copies mayGather to the request, where Retries reads it. */
  #gathered(id: string) {
    return { ...this.#schedule(id), mayGather: true };
  }

  #schedule(id: string) {
    return { params: { path: { ...this.path, id } } };
  }
}
