import { readCluster, readHealth } from "../api/reads";
import type { Cluster, ClusterNode, OpenReplica, VNode } from "../api/types";
import type { PageProps } from "../App";
import { Badge, Card, Empty, Heading, Loaded, Name, Note } from "../parts/basics";
import { ListFilter, matches } from "../parts/ListFilter";
import { Table } from "../parts/Table";
import { useLive } from "../state/live";
import { bytes, count, plural, sum } from "../text/numbers";
import { duration } from "../text/times";
import { ConcernList } from "./now/ConcernList";
import { clusterConcerns, freeShareMin, skewMsMax } from "./now/concerns";
import { CutOffNote, cutOffText } from "./schedules/CutOffNote";

/** Under load, a healthy replica is a few entries behind its leader. */
const lagEntriesMax = 1_000;
const rowCountMax = 256;

export function ClusterPage({ params: { q } }: PageProps) {
  const live = useLive((signal) => Promise.all([readCluster(signal), readHealth(signal)]), []);
  return (
    <>
      <Heading title="Cluster" />
      <Loaded live={live}>{([cluster, health]) => {
        const concerns = clusterConcerns(health, cluster);
        const cutOff = cutOffText(health);
        return (
          <>
            {concerns.length > 0 ? <Card title="Needs attention"><ConcernList concerns={concerns} /></Card>
              : !live.error && <Note tone="good">All nodes respond, and every vnode has a leader.</Note>}
            {cutOff && <CutOffNote text={cutOff} />}
            <Nodes cluster={cluster} />
            <p class="muted">
              {plural(cluster.vnode_count, "vnode")}, planned with {plural(cluster.replica_target, "replica")} each.
              The leader of the system group is {cluster.system_leader ?? "missing"}.
              The feature level is {cluster.feature_level}
              {cluster.feature_level_held_by.length > 0 && `, held by ${cluster.feature_level_held_by.join(", ")}`}.
            </p>
            <VNodes cluster={cluster} text={q} />
            <Replicas replicas={cluster.replicas} text={q} />
          </>
        );
      }}</Loaded>
    </>
  );
}

function Nodes({ cluster }: { cluster: Cluster }) {
  const rows = cluster.nodes.toSorted((a, b) => a.node_id.localeCompare(b.node_id, "en", { numeric: true }));
  const replicas = cluster.vnodes.flatMap((vnode) => vnode.replicas);
  const lag = ({ node_id }: ClusterNode) =>
    sum(replicas.filter(({ node }) => node === node_id).map(({ lag_entries }) => lag_entries));
  const disk = (name: string) => (node: ClusterNode) => node.disks.filter((found) => found.name === name).map(
    ({ free_bytes: free, size_bytes: size }) => (
      <>
        <meter aria-label={`Used share of the ${name} disk`}
          value={1 - free / size} high={1 - freeShareMin} optimum={0} />
        <small>{bytes(free)} free of {bytes(size)}</small>
      </>
    ));
  return (
    <Table label="Nodes" rows={rows} keyOf={({ node_id }) => node_id} columns={[
      {
        title: "Node",
        kind: "main",
        cell: (node) => <><Name text={node.node_id} /><small>{node.rest_address ?? node.address}</small></>,
      },
      { title: "State", cell: stateOf },
      { title: "Leads", kind: "number", cell: ({ alive, leaders }) => alive && count(leaders) },
      { title: "Replicas", kind: "number", cell: (node) => count(node.replicas) },
      { title: "Entries behind", kind: "number", cell: (node) => node.alive && count(lag(node)) },
      {
        title: "Clock ahead",
        kind: "number",
        cell: ({ clock_skew_ms: ms }) =>
          ms != null && (Math.abs(ms) > skewMsMax ? <Badge tone="bad">{duration(ms)}</Badge> : duration(ms)),
      },
      { title: "Data disk", cell: disk("data") },
      { title: "Log disk", cell: disk("log") },
    ]} />
  );
}

const stateOf = ({ planned, alive, ready, storage_full, replicas }: ClusterNode) =>
  !planned ? <Badge tone="plain">{replicas > 0 ? "leaving" : "not joined"}</Badge>
    : !alive ? <Badge tone="bad">no response</Badge>
    : storage_full ? <Badge tone="bad">storage full</Badge>
    : <Badge tone={ready ? "good" : "warn"}>{ready ? "ready" : "not ready"}</Badge>;

function VNodes({ cluster: { vnodes, nodes, replica_target }, text }: { cluster: Cluster; text?: string }) {
  const alive = new Set(nodes.filter((node) => node.alive).map((node) => node.node_id));
  const wanted = Math.min(replica_target, nodes.filter((node) => node.planned).length);
  const problemOf = ({ leader, replicas }: VNode) =>
    !leader ? "no leader"
      : replicas.filter(({ node, voter }) => voter && alive.has(node)).length < wanted ? "too few replicas"
      : replicas.some(({ lag_entries }) => lag_entries > lagEntriesMax) ? "behind" : "";
  const shown = vnodes
    .filter((vnode) => matches(text, `vnode ${vnode.number}`, vnode.leader ?? "", problemOf(vnode)))
    .sort((a, b) => Number(!problemOf(a)) - Number(!problemOf(b)));
  return (
    <Card title="Vnodes" aside={<ListFilter label="Number or leader" text={text} />}>
      {shown.length === 0 && <Empty>No vnode matches.</Empty>}
      <ul class="vnodes">
        {shown.slice(0, rowCountMax).map((vnode) => (
          <li key={vnode.number} class={!vnode.leader ? "bad" : problemOf(vnode) ? "warn" : "good"}>
            <strong>{vnode.number}</strong> {vnode.leader} {problemOf(vnode) && <em>{problemOf(vnode)}</em>}
            {vnode.replicas.filter(({ node }) => node !== vnode.leader).map(({ node, voter, lag_entries }) => (
              <small>{node}{!voter && " (new)"}{lag_entries > 0 && ` −${count(lag_entries)}`}</small>
            ))}
          </li>
        ))}
      </ul>
      <small>
        Each box has a vnode's number and leader, and below them the other replicas with the entries that they lack.
        {shown.length > rowCountMax && ` These are ${rowCountMax} of ${count(shown.length)}, with problems first.`}
      </small>
    </Card>
  );
}

/** Each row comes from the replica's own node, so a vnode without a leader has its rows too. */
function Replicas({ replicas, text }: { replicas: OpenReplica[]; text?: string }) {
  const groupOf = ({ vnode }: OpenReplica) => (vnode == null ? "system group" : `vnode ${vnode}`);
  const shown = replicas.filter((replica) => matches(text, groupOf(replica), replica.node, replica.role));
  const tones = { leader: "good", follower: "plain", candidate: "warn", learner: "warn" } as const;
  return (
    <Card title="Replicas">
      {shown.length === 0 ? <Empty>No replica matches.</Empty> : (
        <Table label="Replicas" rows={shown.slice(0, rowCountMax)} keyOf={(row) => `${row.vnode} ${row.node}`}
          columns={[
            { title: "Replica of", kind: "main", cell: groupOf },
            { title: "Node", cell: ({ node }) => <Name text={node} /> },
            { title: "Role", cell: ({ role }) => <Badge tone={tones[role]}>{role}</Badge> },
            { title: "Term", kind: "number", cell: ({ term }) => count(term) },
            { title: "Applied index", kind: "number", cell: ({ applied_index }) => count(applied_index) },
            { title: "Segments", kind: "number", cell: ({ segments }) => count(segments) },
            { title: "In segments", kind: "number", cell: ({ segment_bytes }) => bytes(segment_bytes) },
            { title: "In memory", kind: "number", cell: ({ memory_bytes }) => bytes(memory_bytes) },
          ]} />
      )}
      <small>
        The filter of the vnodes applies here too.
        {shown.length > rowCountMax && ` These are ${rowCountMax} of ${count(shown.length)} replicas.`}
      </small>
    </Card>
  );
}
