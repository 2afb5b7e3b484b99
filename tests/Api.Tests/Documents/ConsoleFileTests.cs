using System.IO.Compression;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Documents;

/// <summary>How the console's files are served. Api/Console/test runs them in a browser.</summary>
public sealed class ConsoleFileTests(SharedHost shared) : IClassFixture<SharedHost>
{
    [Fact]
    public async Task The_page_needs_no_key_and_has_a_strict_policy()
    {
        await using var host = await ApiHost.StartAsync(Keys.Options());

        var page = await host.SendAsync("GET", "/console/");

        Assert.Equal((200, "text/html; charset=utf-8"), (page.Status, page.Headers["Content-Type"]));
        Assert.StartsWith("default-src 'none';", page.Headers["Content-Security-Policy"], StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", page.Headers["Content-Security-Policy"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_path_without_a_slash_is_redirected_by_a_relative_address()
    {
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });

        using var response =
            await client.GetAsync(new Uri(shared.Host.Address, "/console"), TestContext.Current.CancellationToken);

        Assert.Equal("console/", response.Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task Every_built_file_is_served_plain_compressed_and_conditionally()
    {
        var paths = Directory.GetFiles(Path.Combine(Repository.Root, "Api", "Console", "wwwroot"));
        var stopping = TestContext.Current.CancellationToken;

        foreach (var path in paths)
        {
            var url = "/console/" + Path.GetFileName(path);
            var plain = await shared.Host.SendAsync("GET", url, null, ("Accept-Encoding", "gzip;q=0"));
            var compressed = await shared.Host.SendAsync("GET", url, null, ("Accept-Encoding", "br, gzip"));
            var known = await shared.Host.SendAsync("GET", url, null, ("If-None-Match", plain.ETag));

            using var unpacked = new MemoryStream();
            await using var gzip = new GZipStream(new MemoryStream(compressed.Body), CompressionMode.Decompress);
            await gzip.CopyToAsync(unpacked, stopping);
            Assert.Equal(await File.ReadAllBytesAsync(path, stopping), plain.Body);
            Assert.Equal(plain.Body, unpacked.ToArray());
            Assert.Equal((304, 0), (known.Status, known.Body.Length));
        }

        Assert.NotEmpty(paths);
    }

    [Theory]
    [InlineData("GET", "/console/other.js")]
    [InlineData("GET", "/console/index.html/")]
    [InlineData("GET", "/console/..%2Ferrors%2FE001")]
    [InlineData("POST", "/console/")]
    public async Task Other_requests_get_an_error_with_a_code(string method, string path)
    {
        var answer = await shared.Host.SendAsync(method, path);

        Assert.Equal((404, Grains.Interfaces.ErrorCodes.PathNotFound), (answer.Status, answer.Code));
    }
}
