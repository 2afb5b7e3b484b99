import { Badge, Empty, Excerpt, Time, type Tone } from "../../parts/basics";
import type { History } from "../../parts/History";
import { MentionedJob } from "../../parts/JobName";
import { Table } from "../../parts/Table";
import { longReason, shortReason } from "../../text/reasons";
import { absolute } from "../../text/times";

export const RecentAttempts = ({ attempts }: Pick<History, "attempts">) => (attempts.length === 0
  ? <Empty>The route has had no attempt lately.</Empty>
  : (
    <Table label="Recent attempts" rows={attempts} keyOf={(attempt) => attempts.indexOf(attempt)} columns={[
      {
        title: "Job and reason",
        kind: "main",
        cell: (attempt) => (
          <>
            {attempt.job && <MentionedJob job={attempt.job} />}
            {attempt.message ? <Excerpt text={attempt.message} />
              : attempt.error && <small>{longReason(attempt)}</small>}
          </>
        ),
      },
      {
        title: "Result",
        kind: "state",
        cell: (attempt) => <Badge tone={attempt.error ? "bad" : "good"}>{shortReason(attempt) || "succeeded"}</Badge>,
      },
      { title: "When", cell: ({ at }) => <Time at={at} /> },
    ]} />
  ));

const tones: Record<History["changes"][number]["kind"], Tone> =
  { created: "plain", changed: "busy", paused: "warn", resumed: "good", held: "bad", released: "good" };

export const RouteChanges = ({ changes }: Pick<History, "changes">) => (changes.length === 0
  ? <Empty>The route has not changed lately.</Empty>
  : (
    <ol class="timeline">
      {changes.map(({ at, kind }) => (
        <li class={tones[kind]}>
          <strong>{kind}</strong> <span class="muted">{absolute(at)} · <Time at={at} /></span>
        </li>
      ))}
    </ol>
  ));
