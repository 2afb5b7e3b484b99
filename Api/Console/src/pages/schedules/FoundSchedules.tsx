import { Failure, Name, Note } from "../../parts/basics";
import { link, scheduleLink } from "../../state/address";
import { useLive } from "../../state/live";
import { scheduleText } from "../../text/names";
import { plural } from "../../text/numbers";
import { hasName, readCandidates, reminderLabel } from "./reminders";

const namedCountMax = 3;

/** Adds the schedules with a matching name to a search for jobs. */
export function FoundSchedules({ db, text }: { db: string; text: string }) {
  const { value, error } = useLive((signal) => readCandidates(db, text, signal), [db, text], Infinity);
  const found = value?.items.filter((schedule) => hasName(text, schedule)) ?? [];
  if (error) return <Failure error={error}> The schedules were not searched.</Failure>;
  return found.length === 0 && !value?.cursor ? null : (
    <Note tone="busy">
      <div class="buttons">
        <span>The search has found {plural(found.length, "schedule")}{value?.cursor && " so far"}.</span>
        {found.slice(0, namedCountMax).map((schedule) => (
          <Name text={reminderLabel(schedule) ?? scheduleText(schedule)} href={scheduleLink(schedule)} />
        ))}
        {(found.length > namedCountMax || value?.cursor) && <a href={link("schedules", { q: text })}>Show more</a>}
      </div>
    </Note>
  );
}
