using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Deploy;

/// <summary>Runs the last check of a release against a mock of the registries.</summary>
[Extended]
public sealed class PublishedPackageTests : IDisposable
{
    private const string NuGet = "nuget/A.B.1.2.3-rc.1.nupkg";
    private const string Npm = "npm/a-b-1.2.3-rc.1.tgz";
    private const string Wheel = "python/a_b-1.2.3rc1-py3-none-any.whl";
    private const string Source = "python/a_b-1.2.3rc1.tar.gz";

    private readonly string _release = Directory.CreateTempSubdirectory("time-machine-published-").FullName;
    private readonly ConcurrentDictionary<string, string?> _pages = new()
    {
        ["nuget/a.b/index.json"] = """{"versions":["1.2.2","1.2.3-rc.1"]}""",
        ["npm/a-b"] = """{"versions":{"1.2.3-rc.1":{"dist":{"tarball":"/a-b/-/a-b-1.2.3-rc.1.tgz"}}}}""",
        ["pypi/a-b/"] = $"<a href='/{Wheel}'></a><a href='/{Source}'></a>",
    };

    private int _refusalCount;

    public PublishedPackageTests()
    {
        foreach (var package in (string[])[NuGet, Npm, Wheel, Source])
        {
            Directory.CreateDirectory(Path.Combine(_release, Path.GetDirectoryName(package)!));
            File.WriteAllText(Path.Combine(_release, package), "");
        }
    }

    public void Dispose() => Directory.Delete(_release, recursive: true);

    [Fact]
    public Task The_check_waits_for_a_package_that_arrives_late()
    {
        _refusalCount = 1;

        return AssertEndsAsync(seconds: "600", status: 0, $"{NuGet} has arrived");
    }

    [Theory]
    [InlineData("nuget/a.b/index.json", null, NuGet)]
    [InlineData("nuget/a.b/index.json", """{"versions":["1.2.3-rc.10"]}""", NuGet)]
    [InlineData("npm/a-b", """{"versions":{}}""", Npm)]
    [InlineData("pypi/a-b/", $"<a href='/{Wheel}'></a>", Source)]
    public Task A_package_that_is_not_listed_fails_the_check(string path, string? page, string package)
    {
        _pages[path] = page;

        return AssertEndsAsync(seconds: "0", status: 1, $"not published: {package}");
    }

    [Fact]
    public Task A_release_without_a_package_for_a_registry_fails_the_check()
    {
        File.Delete(Path.Combine(_release, Npm));

        return AssertEndsAsync(seconds: "0", status: 1, "has no npm/*.tgz");
    }

    private async Task AssertEndsAsync(string seconds, int status, string text)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        await using var registries = builder.Build();
        registries.MapGet("/{**path}", Respond);
        await registries.StartAsync(TestContext.Current.CancellationToken);
        var url = registries.Urls.Single();

        using var check = new ChildProcess(
            Path.Combine(Repository.Root, "deploy/release/check-published.sh"),
            [_release, "1.2.3-rc.1", $"{url}/nuget", $"{url}/npm", $"{url}/pypi", seconds],
            new Dictionary<string, string> { ["no_proxy"] = "127.0.0.1" });

        Assert.True(await check.StatusAsync() == status, check.Output);
        Assert.Contains(text, check.Output, StringComparison.Ordinal);
    }

    private IResult Respond(string path) =>
        Interlocked.Decrement(ref _refusalCount) < 0 && _pages.GetValueOrDefault(path) is { } page
            ? Results.Text(page)
            : Results.NotFound();
}
