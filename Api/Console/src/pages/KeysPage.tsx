import { ok, rest } from "../api/client";
import type { Key } from "../api/types";
import type { PageProps } from "../App";
import { Badge, Code, Empty, Heading, Loaded, Name, Note, Time } from "../parts/basics";
import { Check, Dialog, Field, type FormValues, open } from "../parts/Dialog";
import { ListFilter, matches } from "../parts/ListFilter";
import { Table } from "../parts/Table";
import { TimeField } from "../parts/TimeField";
import { now } from "../state/clock";
import { useLive } from "../state/live";
import { caller, hasScope } from "../state/session";
import { itemsOf, readField } from "../text/forms";
import { parseTime } from "../text/typed";

const accesses = {
  read: "read jobs, schedules and routes",
  write: "change jobs and schedules",
  work: "fetch the jobs of pull routes, and report their results",
  admin: "change and test routes",
  "cluster:read": "read the cluster, and list databases and keys",
  "cluster:admin": "change the cluster, limits and keys",
};

const isOwn = (key: Key) => key.name === caller.value?.name;

const scopeOf = (text: string) => <span title={text}>{text}</span>;

export function KeysPage({ db, params: { q } }: PageProps) {
  const list = useLive((signal) => ok(rest.GET("/key", { signal })), [], 10_000);
  const isListed = ({ id, name, scopes }: Key) => matches(q, id, name, ...scopes);
  const isAdmin = hasScope("cluster:admin");
  return (
    <>
      <Heading title="Keys">
        <ListFilter label="Filter by name or scope" text={q} />
        {isAdmin && <button class="primary" onClick={() => open(<NewKeyDialog db={db} />)}>New key</button>}
      </Heading>
      <Loaded live={list}>{({ keys }) => q && !keys.some(isListed) ? <Empty>No key matches.</Empty> : (
        <Table label="Keys" rows={keys.filter(isListed)} keyOf={({ id }) => id} columns={[
          {
            title: "Name",
            kind: "main",
            cell: (key) => <><Name text={key.name} /><small>{key.id}{isOwn(key) && " (your key)"}</small></>,
          },
          { title: "Scopes", cell: ({ scopes }) => <span class="tags">{scopes.map(scopeOf)}</span> },
          { title: "Created", cell: ({ created_at }) => created_at && <Time at={created_at} withDate /> },
          {
            title: "Expires",
            cell: ({ expires_at: at }) =>
              !at ? "never" : <>{at < now() && <Badge tone="bad">expired</Badge>} <Time at={at} withDate /></>,
          },
          isAdmin && {
            title: "Action",
            cell: (key) => key.source === "settings" ? <span class="muted">in the node's settings</span> : (
              <button class="destroys" aria-label={`Revoke ${key.name}`}
                onClick={() => open(<RevokeDialog apiKey={key} />)}>
                Revoke
              </button>
            ),
          },
        ]} />
      )}</Loaded>
    </>
  );
}

function NewKeyDialog({ db }: { db: string }) {
  const submit = async (values: FormValues) => {
    // The name of the open database may itself have a comma.
    const databases = values.db === db ? [db] : itemsOf(values.db, ",");
    const scopes = Object.keys(accesses).filter((access) => access in values)
      .flatMap((access) => (access.includes(":") ? access : databases.map((name) => `${access}:${name}`)));
    if (scopes.length === 0) throw new Error("Tick at least one scope, and name its database.");
    const body = { name: values.name!, scopes, expires_at: readField(values, "expires", parseTime) };
    const { name, key } = await ok(rest.POST("/key", { body }));
    open(
      <Dialog title={`The key ${name} is created`}>
        <Note tone="warn">Store it now. It is never shown again.</Note>
        <Code label="the key" text={key} />
      </Dialog>,
    );
  };
  return (
    <Dialog title="New key" confirm="Create" onSubmit={submit}>
      <div class="fields">
        <Field label="Name" name="name" required />
        <Field label="Database" name="db" required defaultValue={db || "*"}
          hint="Separate several with commas. * means all." />
        <TimeField label="Expires" name="expires" placeholder="never" hint="Example: +90d." />
      </div>
      {Object.entries(accesses).map(([access, meaning]) => (
        <Check name={access} isOn={access === "read"}><code>{access}</code>: {meaning}</Check>
      ))}
      <small>No scope includes another one, except that <code>admin</code> includes <code>work</code>.</small>
    </Dialog>
  );
}

function RevokeDialog({ apiKey }: { apiKey: Key }) {
  const submit = async () => {
    await ok(rest.DELETE("/key/{id}", { params: { path: { id: apiKey.id } } }));
    return "The key is revoked.";
  };
  return (
    <Dialog title={`Revoke the key ${apiKey.name}`} confirm="Revoke" isDangerous onSubmit={submit}>
      <p>Every program that uses this key is refused from now on. This cannot be undone.</p>
      {isOwn(apiKey) && <Note tone="warn">This is your own key. You will be signed out.</Note>}
    </Dialog>
  );
}
