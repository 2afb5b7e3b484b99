namespace TimeMachine.StorageFaults.Damage;

/// <summary>Shows, for each kind of file, the largest share of the unfinished jobs that one damaged page has cost.
/// A case in which a backup has filled the losses does not count as such a page.</summary>
internal sealed class CostTable
{
    private readonly List<Row> _cases = [];

    public void Add(DamageCase run)
    {
        if (run.Fault is { } fault)
        {
            var isOnePage = fault.IsWithinPage && !run.WasFilled;
            _cases.Add(new Row(fault.File, run.IsRunning, run.WasRepaired, isOnePage, run.Cost));
        }
    }

    public IEnumerable<string> Describe()
    {
        yield return "file      cases  running  repaired  one page  most lost by a page  most in doubt by a page";
        foreach (var file in _cases.GroupBy(static row => row.File).OrderBy(static file => file.Key))
        {
            var pages = file.Where(static row => row.IsWithinPage).Select(static row => row.Cost).ToList();
            yield return $"{file.Key,-9} {file.Count(),5} {file.Count(static row => row.IsRunning),8} "
                + $"{file.Count(static row => row.WasRepaired),9} {pages.Count,9} "
                + $"{Largest(pages, static cost => cost.Lost),20} {Largest(pages, static cost => cost.InDoubt),24}";
        }
    }

    private static string Largest(List<Cost> costs, Func<Cost, int> countOf)
    {
        var worst = costs.DefaultIfEmpty().MaxBy(ShareOf);
        return countOf(worst) == 0
            ? "0"
            : FormattableString.Invariant($"{countOf(worst)}/{worst.Unfinished} = {100 * ShareOf(worst):F1} %");

        double ShareOf(Cost cost) => countOf(cost) / (double)Math.Max(1, cost.Unfinished);
    }

    private sealed record Row(FileKind File, bool IsRunning, bool WasRepaired, bool IsWithinPage, Cost Cost);
}
