using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Mutants;

namespace TimeMachine.Simulation.Tests.Mutants;

/// <summary>Runs deliberate bugs of the product. The tests share one build of the whole table.</summary>
[Extended]
public sealed class MutantTests
{
    private const string Draw = "(ulong)bound) >> 64);";

    private static readonly Mutant Harmless = ABug.Of("nothing", "SplitMix64.cs", Draw, "(ulong)bound) >> (2 * 32));");

    private static readonly Mutant Throwing =
        new("throws", "SplitMix64.cs", Draw, "(ulong)bound) >> 64) / (bound - bound);")
        {
            Rule = Violation.OtherException,
        };

    private static readonly Lazy<SharedBuild> Shared = new(() => new([.. MutantTable.All, Harmless, Throwing]));

    /// <summary>A runner remembers the runs without a bug, so the tests share these too.</summary>
    private static readonly Lazy<MutantRunner> Ordinary = new(() => ARunner());

    [Fact]
    public void Every_mutant_of_the_table_applies_and_compiles()
    {
        var alone = MutantTable.All.Where(mutant => Shared.Value.SwitchOf(mutant) is null).ToList();

        Assert.All(alone, mutant => Assert.Equal("", Shared.Value.CompilerOf(mutant).Verify(mutant)));
        Assert.InRange(alone.Count, 0, MutantTable.All.Count / 10);
    }

    [Theory, Long]
    [InlineData("vote-before-sync")]
    [InlineData("later-batches-counted-as-synced")]
    [InlineData("lost-wake-up")]
    [InlineData("claim-skipped")]
    [InlineData("answered-before-commit")]
    [InlineData("recycle-uncheckpointed-entries")]
    public void A_mutant_that_many_seeds_see_is_seen_by_the_first(string name)
    {
        var result = Ordinary.Value.Run(Named(name), 1, 3);

        Assert.True(result.IsCaught, MutantReport.Line(result));
    }

    [Theory, Long]
    [InlineData("backup-skips-a-vnode", "--front", 4)]
    [InlineData("bulk-replay-has-a-time-for-each-step", "--together", 40)]
    public void A_mutant_is_seen_by_its_kind_of_run_which_is_clean_without_it(string name, string kind, int seedCount)
    {
        var runner = ARunner(kind);

        var result = runner.Run(Named(name), 1, seedCount);

        Assert.True(result.IsCaught, MutantReport.Line(result));
        Assert.Empty(runner.SeedsNotCounted);
    }

    [Fact, Long]
    public void Late_webhooks_need_only_the_first_ordinary_seed_that_judges_lateness()
    {
        var result = Ordinary.Value.Run(Named("webhooks-three-seconds-late"), 1, LatenessSetup.Every);

        Assert.True(result.IsCaught, MutantReport.Line(result));
        Assert.Equal(1, result.SeedsRun);
    }

    [Fact, Long]
    public void A_mutant_that_changes_nothing_is_missed_by_the_seeds_that_judge_the_others()
    {
        var results = Ordinary.Value.RunAll([Named("vote-before-sync"), Harmless], 1, 3, threadCount: 2);

        Assert.Equal((MutantVerdict.Missed, 3), (results[1].Verdict, results[1].SeedsRun));
        Assert.Empty(Ordinary.Value.SeedsNotCounted);
        Assert.StartsWith("FAILED: 1 of 2", MutantReport.Lines(results, 3, []).Last(), StringComparison.Ordinal);
        Assert.Contains(
            "Seed 7 was not counted, because it fails without a mutant.", MutantReport.Lines(results, 3, [7]));
    }

    [Fact, Long]
    public void A_mutant_that_no_seed_reaches_is_missed()
    {
        var result = ARunner("--kernel").Run(Named("claim-skipped"), 1, 2);

        Assert.Equal((MutantVerdict.Missed, 0), (result.Verdict, result.SeedsRun));
    }

    [Fact, Long]
    public void An_exception_is_no_catch_even_if_the_mutant_names_it()
    {
        var result = ARunner("--kernel").Run(Throwing, 1, 1);

        Assert.Equal((MutantVerdict.SeenByAnotherRule, Violation.OtherException), (result.Verdict, result.Checker));
    }

    [Fact, Long]
    public void A_mutant_in_its_own_build_that_only_another_rule_sees_is_not_caught()
    {
        var mutant = ABug.Of("asserts", "SplitMix64.cs", "Require(bound > 0);", "Require(bound < 0);");

        // The last seeds run in a second copy of the simulator, which is meant for long runs.
        var result = ARunner("--kernel").Run(mutant, 1, 14);

        Assert.Equal((MutantVerdict.SeenByAnotherRule, 14), (result.Verdict, result.SeedsRun));
        Assert.Contains("invariant: bound < 0, NOT early", MutantReport.Line(result), StringComparison.Ordinal);
    }

    private static Mutant Named(string name) => MutantTable.All.Single(mutant => mutant.Name == name);

    private static MutantRunner ARunner(params string[] args) => new(Shared.Value, args, _ => { });
}
