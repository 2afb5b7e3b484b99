namespace TimeMachine.Silo.Tests.Releases;

/// <summary>During a rolling upgrade, the nodes and Orleans clients of the last release call today's nodes. So the
/// contract keeps its aliases and numbers. Grains.Tests holds today's file equal to the code.</summary>
public sealed class ContractGuardTests
{
    private static readonly string Today =
        File.ReadAllText(Path.Combine(Repository.Root, "tests", "Grains.Tests", "Cluster", "contract.txt"));

    private static readonly string Released =
        File.ReadAllText(Path.Combine(Repository.Root, "tests", "Releases", "contract.txt"));

    [Fact]
    public void Every_method_field_and_value_of_the_last_release_keeps_its_identity_on_the_wire() =>
        Assert.Empty(FactsOf(Released).Except(FactsOf(Today)));

    [Theory]
    [InlineData("  delete(String): Task<timemachine.api-key-reply>\n", "", "Task<timemachine.api-key-reply>")]
    [InlineData("  1 TriggerTimeMs", "  99 TriggerTimeMs", "timemachine.job-spec: 1 TriggerTimeMs Nullable<Int64>")]
    [InlineData("record timemachine.job-spec\n", "record timemachine.spec\n", "record timemachine.job-spec")]
    [InlineData("1 Won", "9 Won", "enum DeleteOutcome: 1 Won")]
    public void A_removed_method_or_a_changed_number_or_alias_is_found(string text, string changed, string expected)
    {
        var today = Today.Replace(text, changed, StringComparison.Ordinal);

        var breaks = FactsOf(Released).Except(FactsOf(today));

        Assert.Contains(breaks, found => found.EndsWith(expected, StringComparison.Ordinal));
    }

    /// <summary>Leaves out the samples of bytes, which grow with each new field.</summary>
    private static IEnumerable<string> FactsOf(string contract)
    {
        var type = "";
        foreach (var line in contract.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            type = line[0] == ' ' ? type : line;
            IEnumerable<string> facts = line.Split(": ", 2) switch
            {
                _ when line[0] == ' ' => [$"{type}: {line.Trim()}"],
                [var name, var values] when name.StartsWith("enum ", StringComparison.Ordinal) =>
                    values.Split(", ").Select(value => $"{name}: {value}"),
                _ when line.StartsWith("bytes ", StringComparison.Ordinal) => [],
                _ => [line],
            };
            foreach (var fact in facts)
            {
                yield return fact;
            }
        }
    }
}
