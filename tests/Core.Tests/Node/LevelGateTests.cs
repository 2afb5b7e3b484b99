using System.Reflection;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Each kind and each field that nodes write for each other has a feature level.</summary>
public sealed partial class LevelGateTests
{
    private const string Advice = " See docs/formats/README.md before you change LevelGateTests.Written.cs.";

    private static readonly JobRequest CancelUnfinished =
        new() { Kind = JobRequestKind.CancelUnfinished, Key = default };

    /// <summary>What the product says about each part above the floor.</summary>
    private static readonly Dictionary<string, FeatureLevel> Gates = new()
    {
        ["CancelJob.IfUnfinished"] = CancelUnfinished.LevelNeeded,
        ["CreateJobBlock.Jobs"] = new CreateJobBlock { Key = default, Jobs = [] }.LevelNeeded,
        ["CreateKey.AllowsMany"] = new CreateKey { ApiKey = null!, AllowsMany = true }.LevelNeeded,
        ["JobCommandKind.CancelUnfinished"] = CancelUnfinished.LevelNeeded,
        ["JobRequestKind.CancelUnfinished"] = CancelUnfinished.LevelNeeded,
        ["ListSchedules.IdPrefix"] = new ListSchedules { Range = new("d", "c"), IdPrefix = "a" }.LevelNeeded,
        ["NodeMessageKind.LongOperations"] = LongOperations.LevelNeeded,
        ["QueryKind.Tagged"] = new SearchVNode(new(QueryKind.Tagged, new() { Database = "d" })).LevelNeeded,
        ["QueryKind.Undecided"] = new SearchVNode(new(QueryKind.Undecided, new() { Database = "d" })).LevelNeeded,
        ["Route.IsPausedByRestore"] =
            new RestoreRoute { Route = NodeWorld.ARoute() with { IsPausedByRestore = true } }.LevelNeeded,
    };

    [Fact]
    public void The_highest_level_of_the_used_features_is_needed_in_any_order()
    {
        var needed = FeatureLevel.Floor.With(new(8), isUsed: true).With(new(9), isUsed: false).With(new(7), true);

        Assert.Equal(new FeatureLevel(8), needed);
    }

    [Fact]
    public void Every_kind_and_field_that_is_written_has_a_level()
    {
        var listed = Listed().Keys.Order(StringComparer.Ordinal).ToList();
        var written = WrittenTypes.SelectMany(PartsOf).Order(StringComparer.Ordinal).ToList();

        var added = written.Except(listed).FirstOrDefault();
        var removed = listed.Except(written).FirstOrDefault();
        Assert.True(added is null, $"{added} has no level." + Advice);
        Assert.True(removed is null, $"{removed} is gone." + Advice);
    }

    [Fact]
    public void The_writers_know_the_levels()
    {
        foreach (var (part, level) in Listed().Where(static pair => pair.Value > FeatureLevel.Floor))
        {
            Assert.True(Gates.TryGetValue(part, out var gate), $"Nothing checks the level of {part}." + Advice);
            Assert.Equal((part, level), (part, gate));
            Assert.True(level <= FeatureLevel.Newest, $"{part} is never written: FeatureLevel.Newest is lower.");
        }
    }

    private static Dictionary<string, FeatureLevel> Listed()
    {
        var levels = new Dictionary<string, FeatureLevel>();
        var type = "";
        foreach (var word in Written.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            if (word.EndsWith(':'))
            {
                type = word[..^1];
                continue;
            }

            var parts = word.Split('=');
            var level = parts is [_, var text] ? ushort.Parse(text, provider: null) : FeatureLevel.FloorValue;
            levels.Add($"{type}.{parts[0]}", new FeatureLevel(level));
        }

        return levels;
    }

    private static IEnumerable<string> PartsOf(Type type) => type.IsEnum
        ? Enum.GetNames(type).Select(name => $"{type.Name}.{name}")
        : type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(static property => property.CanWrite)
            .Select(property => $"{type.Name}.{property.Name}");
}
