using System.Runtime.Loader;
using TimeMachine.Simulation.Mutants;

namespace TimeMachine.Simulation.Tests.Mutants;

public sealed class MutantSwitchTests
{
    private const string Source = """
        public static class Price
        {
            private const int Fee = 3;

            private static int Tax => 7;

            public static int Of(int count)
            {
                var sum = Fee + Tax;
                if (count > 10)
                {
                    sum -= 1;
                }

                Add(ref sum, Twice(count));
                return sum;
            }

            private static int Twice(int count) => count * 2;

            private static void Add(ref int sum, int more) => sum += more;
        }
        """;

    private static readonly Mutant[] Bugs =
    [
        new("statement", "Price.cs", "sum -= 1;", "sum -= 2;"),
        new("same-statement", "Price.cs", "sum -= 1;", ""),
        new("after-a-block", "Price.cs", "1;\n        }", "3; } sum++;"),
        new("condition", "Price.cs", "count > 10", "count > 30"),
        new("declaration", "Price.cs", "Fee + Tax", "Fee"),
        new("property", "Price.cs", "Tax => 7", "Tax => 8"),
        new("expression", "Price.cs", "count * 2", "count * 3"),
        new("void", "Price.cs", "sum += more", "sum *= more"),
        new("nested", "Price.cs", "Fee + Tax", "Tax") { Also = ("Price.cs", "sum -= 1;", "sum -= 5;") },
    ];

    private static readonly MutantCompiler Compiler = new(
        new ProjectSources("Tiny", new Dictionary<string, string> { ["Price.cs"] = Source }, [], []));

    [Fact]
    public void A_bug_behind_its_switch_does_the_same_as_in_its_own_build()
    {
        var shared = Load(Compiler.CompileSwitched(Bugs.Index()));

        foreach (var (number, bug) in Bugs.Index())
        {
            MutantSwitch.Select(number, new bool[Bugs.Length]);
            Assert.Equal(Load(Compiler.Compile(bug, out _))(20), shared(20));
            Assert.NotEqual(49, shared(20));
        }

        MutantSwitch.Select(MutantSwitch.None, new bool[Bugs.Length]);
        Assert.Equal(49, shared(20));
    }

    [Fact]
    public void A_run_notes_the_bugs_that_it_reaches()
    {
        var reached = new bool[Bugs.Length];
        MutantSwitch.Select(MutantSwitch.None, reached);

        Load(Compiler.CompileSwitched(Bugs.Index()))(1);

        Assert.Equal([false, false, true, true, true, true, true, true, true], reached);
    }

    [Theory]
    [InlineData("Fee = 3", "Fee = 4", false)]
    [InlineData("nowhere", "anywhere", false)]
    [InlineData("Tax => 7", "Tax => 8", true)]
    public void Only_a_patch_inside_a_body_gets_a_switch(string oldText, string newText, bool expected) =>
        Assert.Equal(expected, Compiler.CanSwitch(new Mutant("bug", "Price.cs", oldText, newText)));

    [Theory]
    [InlineData(MutatedProject.Core)]
    [InlineData(MutatedProject.Grains)]
    public void The_table_compiles_behind_switches(MutatedProject project)
    {
        var compiler = new MutantCompiler(ProjectSources.Load(project));
        var bugs = MutantTable.All.Where(bug => bug.Project == project && compiler.CanSwitch(bug)).ToList();

        Assert.NotEmpty(bugs);
        Assert.NotEmpty(compiler.CompileSwitched(bugs.Index()));
    }

    [Fact]
    public void A_bug_that_no_seed_reaches_is_missed_beside_one_that_is_caught()
    {
        var harmful = new Mutant("draws-beyond", "SplitMix64.cs", "(ulong)bound) >> 64);", "(ulong)bound) >> 64) + 1;");
        var unreached = MutantTable.All.Single(bug => bug.Name == "closed-time-uses-up-retries");

        var results = new MutantRunner(typeof(ToySetups), _ => { }).RunAll([harmful, unreached], 1, 2, 2);

        Assert.True(results[0].IsCaught);
        Assert.Equal((MutantVerdict.Missed, 0), (results[1].Verdict, results[1].SeedsRun));
    }

    private static Func<int, int> Load(byte[]? image)
    {
        using var stream = new MemoryStream(Assert.IsType<byte[]>(image));
        var assembly = new AssemblyLoadContext("tiny").LoadFromStream(stream);
        return assembly.GetType("Price")!.GetMethod("Of")!.CreateDelegate<Func<int, int>>();
    }
}
