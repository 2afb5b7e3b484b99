namespace TimeMachine.Simulation.Mutants;

/// <summary>Bugs in counters, searches and bulk operations.</summary>
internal static class SearchMutants
{
    private const string Counts = "counts-rows";
    private const string Search = "search-rows";
    private const string Cover = "operation-cover";
    private const string Stuck = "operation-stuck";
    private const string Advance = "AdvanceOperation.cs";
    private const string Index = "JobIndex.cs";
    private const string Ranges = "JobSearch.Ranges.cs";
    private const string Table = "OperationTable.cs";
    private const string MoveCursor =
        "vnode.Operations.Put(operation with { Cursor = JobPosition.Max(Cursor, operation.Cursor) });";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("counters-not-flushed-at-checkpoint", Index, "Counters.Flush();", "") { Rule = Counts },
        new("expiry-not-subtracted", "JobCounters.cs",
            "AddToTotals(row.Key.Span[MinutePrefixBytes..], -CountOf(row));", "") { Rule = Counts },
        new("claims-counted-twice", "QueryRun.cs", "counts[(int)claim.RowState - 1]--;", "") { Rule = Counts },
        new("index-entry-not-deleted", Index, "store.Delete(_key.Written);", "") { Rule = Counts },
        new("backlog-not-indexed", Index, " || row.InBacklog", "") { Rule = Search },
        new("search-checks-one-tag", "JobMatcher.cs", "&& (MatchesTags(row.Content.Tags)",
            "&& (filter.Tags.IsEmpty || !row.Content.Tags.IsEmpty") { Rule = Search },
        new("search-passes-an-unread-range", Ranges, "left is null || right < left ? right : left", "right ?? left")
        {
            Rule = Search,
        },
        new("search-exceeds-its-limit", "JobSearch.cs", " || into.Count == jobsMax", "") { Rule = Search },
        new("search-ignores-the-order", "QueryRun.cs", "jobs.Add(vnode", "jobs.Insert(0, vnode") { Rule = Search },
        new("operation-without-marks", Table, "isMisleading && !TryFindMark", "false && !TryFindMark") { Rule = Cover },
        new("every-mark-is-owed", Table, "[was ? (byte)1 : (byte)0]", "[1]") { Rule = Cover },
        new("operation-changes-a-replaced-job", "MeantVersions.cs", "version.Version < operation.Start",
            "version.Version.Value > 0") { Rule = Cover },
        new("cancel-skips-a-moved-job", Table, "operation.Spec.IsRemoval && ", "old == next && ") { Rule = Cover },
        new("cursor-moved-after-the-changes", Advance, MoveCursor, "")
        {
            Also = (Advance, "- marksRemoved,",
                "- marksRemoved, Cursor = JobPosition.Max(Cursor, operation.Cursor),"),
            Rule = Cover,
        },
        new("step-exceeds-the-quota", Advance, "Math.Clamp(operation.QuotaLeft, 0, covered.Count)",
            "(operation.QuotaLeft > 0 ? covered.Count : 0)") { Rule = Cover },
        new("step-changes-an-unreported-job", Advance, "        covered = covered.GetRange(",
            "_ = covered.Count > operation.QuotaLeft && Find(vnode, covered[^1]) is { } extra "
            + "&& Change(vnode, operation.Spec, covered[^1], extra); covered = covered.GetRange(") { Rule = Cover },
        new("move-drops-tags", "RescheduleJob.cs", "Content = row.IsUnfinished ?",
            "Content = KnownRow is not null ? row.Content with { Tags = default } : row.IsUnfinished ?")
        {
            Rule = Cover,
        },
        new("stopped-operation-goes-on", "OperationRow.cs", "IsStopped ? 0 : Quota", "Quota") { Rule = Cover },
        new("repeated-start-runs-again", "PutOperation.cs", "row.Spec.Id == Spec.Id",
            "row.Spec.Id == Spec.Id && !row.IsFinished") { Rule = Cover },
        new("removed-marks-still-counted", Advance, "operation.MarkCount - marksRemoved", "operation.MarkCount")
        {
            Also = ("BulkOperations.cs", "mustWait: !answer.IsOk", "mustWait: true"),
            Rule = Stuck,
        },
    ];
}
