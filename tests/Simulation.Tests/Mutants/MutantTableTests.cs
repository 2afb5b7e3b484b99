using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Mutants;

namespace TimeMachine.Simulation.Tests.Mutants;

public sealed class MutantTableTests
{
    private static readonly string Checkers = ReadCheckers();

    private static readonly string Product = string.Concat(
        Enum.GetValues<MutatedProject>().SelectMany(project => ProjectSources.Load(project).Files.Values));

    [Fact]
    public void Each_mutant_has_its_own_name() => Assert.Distinct(MutantTable.All.Select(mutant => mutant.Name));

    [Fact]
    public void Each_mutant_names_a_rule_of_a_checker_or_an_assertion_of_the_product() =>
        Assert.All(MutantTable.All, mutant => Assert.True(Exists(mutant.Rule), $"{mutant.Name}: {mutant.Rule}"));

    [Theory]
    [InlineData("")]
    [InlineData("exception")]
    [InlineData("hang")]
    [InlineData("lost-wake-up")]
    [InlineData("invariant: ")]
    [InlineData("invariant: 1 > 2")]
    public void Other_names_are_no_rules(string name) => Assert.False(Exists(name));

    [Fact]
    public void A_sample_has_different_mutants_and_depends_only_on_its_seed()
    {
        var sample = MutantTable.Sample(40, seed: 7);

        Assert.Equal(40, sample.Distinct().Count());
        Assert.Equal(sample, MutantTable.Sample(40, seed: 7));
        Assert.NotEmpty(sample.Except(MutantTable.Sample(40, seed: 8)));
    }

    [Fact]
    public void Each_mutant_is_in_exactly_one_part()
    {
        var parts = Enumerable.Range(1, 8).SelectMany(number => MutantTable.Part(MutantTable.All, number, count: 8));

        Assert.Equal(MutantTable.All.OrderBy(mutant => mutant.Name), parts.OrderBy(mutant => mutant.Name));
    }

    private static bool Exists(string rule)
    {
        if (rule.StartsWith(Violation.InvariantPrefix, StringComparison.Ordinal))
        {
            var condition = rule[Violation.InvariantPrefix.Length..];
            return Product.Contains($"Invariant.Require({condition});", StringComparison.Ordinal);
        }

        return rule is not ("" or Violation.OtherException)
            && Checkers.Contains($"\"{rule}\"", StringComparison.Ordinal);
    }

    /// <summary>Reads the simulator's source, without the tables that only refer to rules.</summary>
    private static string ReadCheckers()
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "TimeMachine.sln")))
        {
            root = root.Parent ?? throw new DirectoryNotFoundException("The tests run outside the repository.");
        }

        var files = new DirectoryInfo(Path.Combine(root.FullName, "tests", "Simulation"))
            .EnumerateFiles("*.cs", SearchOption.AllDirectories)
            .Where(file => file.Directory!.Name != "Mutants" && file.Name != "Excuses.cs");
        return string.Concat(files.Select(file => File.ReadAllText(file.FullName)));
    }
}
