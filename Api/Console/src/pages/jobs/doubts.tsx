// A job is in doubt if it may have been cancelled or delivered in a state that was lost. See docs/repair.md.
import type { Job } from "../../api/types";
import { Code, Note } from "../../parts/basics";
import { tm } from "../../text/curl";

export const inDoubt = "in_doubt";

export const isInDoubt = ({ reason }: Job) => reason === inDoubt;

export function DoubtNote({ job: { db, collection, id } }: { job: Job }) {
  const commands = ["job redrive", "job cancel"].map((command) => tm(command, [db, collection, id]));
  return (
    <>
      <Note tone="warn">
        <strong>In doubt.</strong> It may have been cancelled or delivered before data was lost, so it waits until you
        decide. Redrive it to send it at its time, or delete it to cancel it.
      </Note>
      <Code label="the commands that decide" text={commands.join("\n")} />
    </>
  );
}
