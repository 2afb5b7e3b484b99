using System.Text.RegularExpressions;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>Compares settings, error codes and the scripts of deploy with each release.</summary>
public sealed partial class NameGuardTests
{
    [Fact]
    public void Every_release_is_recorded()
    {
        var names = Release.Names.Select(row => row.Data).ToHashSet();
        HashSet<string> released =
            ["0b0856d", "d12d3968", "27c42cc3", "8c554e31", "7c2eaab7", "89c2d865", "0d175f1c", "92d50e15"];

        Assert.Superset(released, names);
    }

    [Theory]
    [MemberData(nameof(Release.Names), MemberType = typeof(Release))]
    public void Every_setting_of_a_release_is_accepted_with_the_ends_of_its_range(string release) =>
        Release.AssertKept(Recorded(release, "settings.txt").SelectMany(RefusalsOf));

    [Theory]
    [InlineData("Checkpoints:GoneMib", "TimeMachine:Checkpoints:GoneMib is not known.")]
    [InlineData("Gone:Name", "TimeMachine:Gone is not known.")]
    [InlineData("Api:Gone:Name", "TimeMachine:Api:Gone is not known.")]
    [InlineData("Api:Issuers:0:Gone", "TimeMachine:Api:Issuers:0:Gone is not known.")]
    [InlineData("Checkpoints:FreshMib 16 65537", "TimeMachine:Checkpoints:FreshMib '65537' is refused.")]
    [InlineData("Api:BodiesMibMax 1 64", "TimeMachine:Api:BodiesMibMax must be")]
    [InlineData("Console:Format text xml", "TimeMachine:Console:Format 'xml' is refused.")]
    public void A_removed_setting_or_a_narrowed_range_is_found(string recorded, string expected)
    {
        Assert.Contains(expected, Assert.Single(RefusalsOf(recorded)), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Release.Names), MemberType = typeof(Release))]
    public void Every_error_code_of_a_release_keeps_its_status(string release) =>
        Release.AssertKept(Recorded(release, "errors.txt").Where(line => !HasError(line)));

    [Theory]
    [InlineData("E002 404", true)]
    [InlineData("E002 400", false)]
    [InlineData("E999 404", false)]
    public void A_removed_error_code_or_another_status_is_found(string recorded, bool isKept)
    {
        Assert.Equal(isKept, HasError(recorded));
    }

    [Theory]
    [MemberData(nameof(Release.Names), MemberType = typeof(Release))]
    public void Every_script_of_a_release_is_there_with_its_options_and_variables(string release) =>
        Release.AssertKept(Recorded(release, "scripts.txt").Where(line => !HasScript(line)));

    [Theory]
    [InlineData("deploy/gone.sh")]
    [InlineData("deploy/create-cluster.sh --no")]
    [InlineData("TIME_MACHINE_REST")]
    public void A_removed_script_option_or_variable_is_found(string recorded)
    {
        Assert.False(HasScript(recorded));
    }

    private static IEnumerable<string> Recorded(string name, string file)
    {
        var release = new Release(name);
        Assert.NotEmpty(release.Lines(file));
        return release.WithoutSuperseded(release.Lines(file));
    }

    /// <summary>Gives the setting each recorded value. Rules between several settings are ignored.</summary>
    private static IEnumerable<string> RefusalsOf(string recorded)
    {
        var (key, values) = (recorded.Split(' ')[0], recorded.Split(' ')[1..]);
        var parts = key.Split(':');
        var unknown = Enumerable.Range(1, parts.Length)
            .Select(count => $"{SiloSettings.Section}:{string.Join(':', parts[..count])} is not known");
        return values.Length == 0
            ? ProblemsOf(key, "").Where(problem => unknown.Any(problem.StartsWith))
            : values.SelectMany(value => ProblemsOf(key, value))
                .Where(problem => unknown.Append($"{SiloSettings.Section}:{key} ").Any(problem.Contains));
    }

    private static IReadOnlyList<string> ProblemsOf(string key, string value)
    {
        try
        {
            SettingsReader.Read([$"--{key}={value}"], new Dictionary<string, string>());
            return [];
        }
        catch (BadSettingsException refusal)
        {
            return refusal.Problems;
        }
    }

    /// <summary>Other tests hold the pages of errors equal to the code.</summary>
    private static bool HasError(string recorded) => recorded.Split(' ') is [var code, var status]
        && TextOf($"docs/errors/{code}.md").Contains($"\nHTTP status {status}", StringComparison.Ordinal);

    private static bool HasScript(string recorded) => recorded.Split(' ') switch
    {
        [var script, var option] => Words().Matches(TextOf(script)).Any(word => word.Value == option),
        [var script] when script.EndsWith(".sh", StringComparison.Ordinal) => TextOf(script).Length > 0,
        _ => Directory.GetFiles(Path.Combine(Repository.Root, "deploy"), "*.sh")
            .Any(script => Words().Matches(TextOf(script)).Any(word => word.Value == recorded)),
    };

    private static string TextOf(string path) =>
        Path.Combine(Repository.Root, path) is var full && File.Exists(full) ? File.ReadAllText(full) : "";

    [GeneratedRegex("--[a-z-]+|TIME_MACHINE_[A-Z_]+")]
    private static partial Regex Words();
}
