import { ok, rest } from "../api/client";
import { readListPage } from "../api/reads";
import { jobStates, type States } from "../api/types";
import type { PageProps } from "../App";
import { Empty, Heading, Loaded, Name, Pager } from "../parts/basics";
import { ListFilter, matches } from "../parts/ListFilter";
import { type Column, Table } from "../parts/Table";
import { link } from "../state/address";
import { useLive } from "../state/live";
import { count } from "../text/numbers";
import { stateWord } from "../text/states";

const pageSize = 200;

export function CollectionsPage({ db, params: { q, cursor: start } }: PageProps) {
  const list = useLive((signal) => readListPage(pageSize, start, async (limit, cursor) => {
    const params = { path: { db }, query: { limit, cursor } };
    const page = await ok(rest.GET("/count/{db}/collections", { params, signal }));
    return { items: page.groups, cursor: page.cursor };
  }), [db, start], 5_000);
  const rows = list.value?.items.filter(({ name }) => matches(q, name)) ?? [];
  return (
    <>
      <Heading title="Collections"><ListFilter label="Filter this page" text={q} cursor={start} /></Heading>
      <Loaded live={list}>{({ cursor }) => (
        <>
          {rows.length > 0 ? <Table label="Collections" rows={rows} keyOf={({ name }) => name} columns={columns} />
            : q || cursor ? <Empty>No collection on this page matches.</Empty>
            : <Empty>There are no collections. A collection is listed as soon as it has a job.</Empty>}
          <Pager current={start} next={cursor} />
        </>
      )}</Loaded>
    </>
  );
}

type CollectionColumn = Column<{ name: string; states: States }>;

const columns: CollectionColumn[] = [
  {
    title: "Collection",
    kind: "main",
    cell: ({ name }) => <Name text={name} href={link("jobs", { collection: name })} />,
  },
  ...jobStates.map((state): CollectionColumn => ({
    title: stateWord(state).replace(/^./, (first) => first.toUpperCase()),
    kind: "number",
    cell: ({ name, states }) => (states[state] > 0
      ? <a href={link("jobs", { collection: name, state })}>{count(states[state])}</a>
      : <span class="muted zero">0</span>),
  })),
];
