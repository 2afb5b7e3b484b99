using System.Diagnostics;
using System.Reflection;

namespace TimeMachine.OldestOrleans.Tests;

public sealed class VersionTests
{
    [Fact]
    public void These_tests_run_on_the_oldest_supported_version_of_Orleans()
    {
        var oldest = typeof(VersionTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(static one => one.Key == "OldestOrleans").Value;

        var versions = Directory.GetFiles(AppContext.BaseDirectory, "Orleans.*.dll")
            .Select(static path => FileVersionInfo.GetVersionInfo(path).ProductVersion!)
            .Select(static version => string.Join('.', version.Split('.', '+', '-', ' ')[..3]));

        Assert.Equal([oldest], versions.Distinct());
    }
}
