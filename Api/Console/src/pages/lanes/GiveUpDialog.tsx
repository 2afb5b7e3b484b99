import { ok, rest } from "../../api/client";
import { useIdempotencyKey } from "../../api/idempotency";
import { Dialog } from "../../parts/Dialog";
import { jobText, type Stored } from "../../text/names";

/** The node refuses the request unless the job still waits for another attempt. */
export function GiveUpDialog({ db, job }: { db: string; job: Stored }) {
  const { collection, id } = job;
  const keyOf = useIdempotencyKey();
  const submit = async () => {
    const params = { path: { db, collection, id }, header: keyOf(id) };
    const { state } = await ok(rest.POST("/job/{db}/{collection}/{id}/give-up", { params }));
    return state === "dead" ? "The job is dead, and its slot in the lane is free."
      : "The failing version is given up. A newer version of the job has replaced it, and waits to run.";
  };
  return (
    <Dialog title={`Give up the job ${jobText(job)}`} confirm="Give up" isDangerous onSubmit={submit}>
      <p>The job becomes dead, and the next job of its lane can begin without it. No route is notified.</p>
      <p>It keeps its data. You can redrive it later, but other jobs of its lane may have run by then.</p>
      <p>If a newer version of the job is waiting, that version replaces it instead.</p>
    </Dialog>
  );
}
