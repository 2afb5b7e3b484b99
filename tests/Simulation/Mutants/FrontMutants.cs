namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in admission, and in the protocols that span vnodes or nodes.</summary>
internal static class FrontMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("sent-request-counts-as-waiting", "Queues/Intake.cs", "_estimate.Add(request, -1);", "")
        {
            Rule = "routine-stuck",
        },
        new("batch-refusal-hides-an-earlier-round", "JobBatch.cs", "answer.IsOk || !state.MayTakeEffect", "true")
        {
            Rule = "front-list",
        },
        new("edit-revives-a-cancelled-job", "EditJob.cs", ": vnode.Refused(ErrorCode.Finished, Key, row);",
            ": Store(vnode, row);") { Rule = "front-edit" },
        new("restore-gives-new-versions", "RestoreJobs.cs", "old is null || isOlder ? row :", "count < 0 ? row :")
        {
            Rule = "front-restore",
        },
        new("new-limit-needs-no-round", "DatabaseUsage.cs", "&& HasUncheckedLimit(room))", "&& growth.Jobs < 0)")
        {
            Rule = "front-quota",
        },
        new("deleted-key-not-awaited", "SystemCalls.cs",
            "or SystemCommandKind.CreateKey or SystemCommandKind.DeleteKey\n", "or SystemCommandKind.CreateKey\n")
        {
            Rule = "front-key",
        },
        new("backup-skips-a-vnode", "VNodePages.cs", "page.Next.IsEmpty ? 1 :",
            "page.Next.IsEmpty ? (vnode.Value == 0 ? 2 : 1) :")
        {
            Project = MutatedProject.Grains,
            Rule = "front-restore",
        },
        new("search-page-passes-a-vnode", "VNodeSearch.cs", "JobPosition.Min(end, reached.Min())", "end")
        {
            Project = MutatedProject.Grains,
            Rule = "front-search",
        },
        new("list-drops-a-cut-page", "JobLister.cs", "taken < page.Items.Count ? items[^1].Key : page.Next",
            "page.Next")
        {
            Project = MutatedProject.Grains,
            Rule = "front-list",
        },
        new("operation-ends-with-its-first-vnode", "BulkGrain.cs",
            "rows.Exists(static row => !row.IsFinished) ? BulkStatus", "!rows[0].IsFinished ? BulkStatus")
        {
            Project = MutatedProject.Grains,
            Rule = "front-operation",
        },
        new("limit-given-to-each-vnode", "BulkGrain.cs", "left -= quotas[vnode];", "")
        {
            Project = MutatedProject.Grains,
            Rule = "front-operation",
        },
        new("two-drains-allow-two-stops", "NodeStops.cs", "reports, leaving);",
            "reports, new HashSet<NodeId>());")
        {
            Project = MutatedProject.Grains,
            Rule = "unsafe-stop",
        },
        new("recovery-supersedes-nothing", "ClusterRecovery.cs",
            "await cluster.SupersedeAsync(name, generations);", "await Task.CompletedTask;")
        {
            Project = MutatedProject.Grains,
            Rule = "restart-early",
        },
        new("recovery-stores-no-generations", "ClusterRecovery.cs",
            "await cluster.RaiseGenerationsAsync(raised) is { } conflict", "report.Error is { } conflict")
        {
            Project = MutatedProject.Grains,
            Rule = "restart-early",
        },
    ];
}
