using System.Xml.Linq;

namespace TimeMachine.Architecture.Tests;

public sealed class PackageVersionTests
{
    [Fact]
    public void Only_the_version_of_ZoneTree_that_the_architecture_describes_is_accepted()
    {
        var range = VersionOf("ZoneTree");

        Assert.Matches(@"^\[[0-9.]+\]$", range);
        Assert.Contains($"ZoneTree {range[1..^1]}", Repository.Text("ARCHITECTURE.md"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Api/Clients/Client/README.md")]
    [InlineData("docs/orleans.md")]
    [InlineData("Api/Clients/Orleans/README.md")]
    [InlineData("Api/Clients/Testing/README.md")]
    public void A_guide_names_the_lowest_version_of_Orleans(string guide)
    {
        var lowest = XDocument.Parse(Repository.Text("Directory.Packages.props")).Descendants("OldestOrleans")
            .Single().Value;

        Assert.Contains($"Orleans {lowest} or later", Repository.Text(guide), StringComparison.Ordinal);
    }

    private static string VersionOf(string package) => XDocument.Parse(Repository.Text("Directory.Packages.props"))
        .Descendants("PackageVersion").Single(one => one.Attribute("Include")?.Value == package)
        .Attribute("Version")!.Value;
}
