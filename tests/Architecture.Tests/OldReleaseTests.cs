using System.Text.RegularExpressions;

namespace TimeMachine.Architecture.Tests;

/// <summary>The code for old releases may only shrink. Lower a number when you delete some, and never raise one.
/// </summary>
public sealed class OldReleaseTests
{
    private const string OldRule = @"\.AreBefore0\d\b|(?<!bool )\bRecordsLosses\(";
    private const string FloorGate = @"(?<!=)[<>]=? (FeatureLevel\.Floor|ClusterPlan\.LevelFloor)";
    private const string OldLevel = @"(FeatureLevel \w+ = new|new FeatureLevel)\([1-6]\)";

    [Theory]
    [InlineData(OldRule, 48)]
    [InlineData(FloorGate, 4)]
    [InlineData(OldLevel, 1)]
    public void The_product_has_no_new_branch_for_an_old_release(string pattern, int count)
    {
        var places = SourceFile.All.Where(static file => !file.IsUnder("tests"))
            .SelectMany(file => Regex.Matches(file.Text, pattern).Select(_ => file.Path)).ToList();

        Assert.True(places.Count == count, $"{places.Count} places instead of {count}:\n{string.Join('\n', places)}");
    }
}
