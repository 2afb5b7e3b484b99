namespace TimeMachine.StorageFaults.Damage;

/// <summary>The promises that one case has broken.</summary>
internal sealed class Findings
{
    private const int ExamplesMax = 3;
    private readonly List<(string Rule, string Text)> _all = [];

    public bool IsEmpty => _all.Count == 0;

    public void Add(string rule, string text) => _all.Add((rule, text));

    public IEnumerable<string> Describe()
    {
        foreach (var rule in _all.GroupBy(static finding => finding.Rule))
        {
            yield return $"{rule.Key}, {rule.Count()} times:";
            foreach (var (_, text) in rule.Take(ExamplesMax))
            {
                yield return $"  {text}";
            }
        }
    }
}
