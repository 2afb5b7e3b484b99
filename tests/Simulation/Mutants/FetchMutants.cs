namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in the fetching of rows, and in the eviction of rows and entries.</summary>
internal static class FetchMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("fetch-skipped-for-entries", "JobStateMachine.Probes.cs", "_vnode.Probe.Visit(commands[position]);", "")
        {
            Rule = "blocking-reads",
        },
        new("fetch-leaves-its-vnode-paused", "NodeLoop.cs", "_toApply.Resume(fetch.Group);", "")
        {
            Rule = "write-unanswered",
        },
        new("fetch-forgets-a-scan", "Triggers.cs", "OnFetched(scan, rows) });\n            return 0;",
            "_fetching.Remove(scan.Group) });", "A page that is not in memory counts as empty.")
        {
            Rule = "wheel-missed",
        },
        new("fetch-ends-a-search", "JobSearch.cs", "if (Jobs.Probe.HasMissed)", "if (jobsMax < 0)")
        {
            Rule = "search-rows",
        },
        new("fetch-keeps-its-key", "ColdCalls.cs",
            "_deferred.Remove(key, out var calls);", "var calls = _deferred[key];",
            "Later calls for the job wait forever.") { Rule = "not-answered" },
        new("short-page-ends-its-range", "JobStateMachine.Reads.cs", "toExclusive, rowsMax, rows);",
            "toExclusive, rowsMax, rows) && rows.Count == rowsMax;") { Rule = "wheel-missed" },
        new("evicted-row-counts-as-absent", "JobTable.cs",
            "if (!store.TryGet(RowKeys.WriteJob(_keyWriter, key), out var value))",
            "if (store.Cache?.Has(RowKeys.WriteJob(_keyWriter, key), out _) == false"
                + " || !store.TryGet(RowKeys.WriteJob(_keyWriter, key), out var value))") { Rule = "content-hash" },
        new("entry-evicted-before-it-is-written", "EntryCache.cs",
            "Math.Min(slot.LastAtTrim.Value, core.PersistedIndex.Value);", "core.Log.LastIndex.Value;")
        {
            Rule = "invariant: isThere",
        },
        new("evicted-entry-not-replayed", "NodeLoop.Applies.cs", "_logReads.Replay(replica);", "")
        {
            Rule = "write-unanswered",
        },
    ];
}
