using System.Collections;
using TimeMachine.Local;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Native AOT removes properties that only reflection reads.</summary>
public sealed class LocalSettingsTests
{
    [Fact]
    public async Task A_local_node_knows_each_setting_of_a_silo()
    {
        var sections = new SiloSettings().Sections().SelectMany(one => Walk(one.Key, one.Value.GetType())).ToList();
        var start = NodeProgram.CreateStart(NodePurpose.Alone);

        using var node = new ChildProcess(
            start.FileName,
            [.. start.ArgumentList, .. sections.Select(section => $"--{section.Path}:Unknown=1")],
            new Dictionary<string, string>());

        Assert.Equal(2, await node.StatusAsync());
        Assert.All(sections, section => Assert.Contains(
            $"{section.Path}:Unknown is not known. Known are {section.Names}.", node.Output));
        Assert.InRange(sections.Count, 15, 100);
    }

    private static IEnumerable<(string Path, string Names)> Walk(string path, Type type)
    {
        var properties = SettingsBinder.PropertiesOf(type).ToList();
        var sections = properties.Where(SettingsBinder.IsSection)
            .SelectMany(property => Walk($"{path}:{property.Name}", property.PropertyType));
        var lists = from property in properties
                    where property.PropertyType.IsAssignableTo(typeof(IEnumerable))
                    from item in property.PropertyType.GenericTypeArguments
                    where item != typeof(string)
                    from section in Walk($"{path}:{property.Name}:0", item)
                    select section;
        return [(path, string.Join(", ", properties.Select(property => property.Name))), .. sections, .. lists];
    }
}
