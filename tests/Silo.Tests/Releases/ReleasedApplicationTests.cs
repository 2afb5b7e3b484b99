using System.Formats.Tar;
using System.IO.Compression;
using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>The program tests/ReleasedApplication goes on after an update of its packages. record_application.py has
/// run it with those of a release.</summary>
[Extended]
public sealed class ReleasedApplicationTests : IDisposable
{
    private const string Name = "TimeMachine.ReleasedApplication";
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Releases");

    private static readonly string[] ExpectedLines =
    [
        "arrived: Parcel { Name = scheduled, Speed = Express }",
        "arrived: Parcel { Name = declared, Speed = Express }",
        "The schedule that is no longer declared is deleted.",
        "order 42: plain, Express, 0 cents",
        "order 42: with a field, Express, 7 cents",
        "reminders: renew",
        "order 42: renew every 30 days",
        "entries of the outbox: 2",
        "cancelled by the outbox: Cancelled",
        "tag: outbox",
        "arrived: Parcel { Name = saved, Speed = Express }",
    ];

    private readonly NodePlace _place = new();

    public static TheoryData<string> Archives =>
        [.. Directory.GetFiles(Folder, "*-application.tar.gz").Select(static path => Path.GetFileName(path)).Order()];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _place.Dispose();

    [Theory]
    [MemberData(nameof(Archives))]
    public async Task An_application_keeps_its_declarations_enums_reminders_grain_jobs_and_outbox(string archive)
    {
        await using var tar = new GZipStream(File.OpenRead(Path.Combine(Folder, archive)), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _place.Path, overwriteFiles: false, Token);
        string[] args = [$"--contentRoot={_place.Path}", $"--Port={FreePorts.First()}", "--Deployment=new"];

        using var application = new ChildProcess(Install(), [.. args, "--Logging:LogLevel:Default=Error"]);

        foreach (var line in ExpectedLines)
        {
            await Task.WhenAny(application.WaitForOutputAsync(line), application.StatusAsync());
            Assert.True(application.Output.Contains(line, StringComparison.Ordinal), $"{line}\n{application.Output}");
        }

        await application.TerminateAsync();
        Assert.Equal(0, await application.StatusAsync());
    }

    /// <summary>Copies the program, and puts the node where its package would.</summary>
    private string Install()
    {
        var built = Path.GetDirectoryName(Programs.Built(Name))!;
        var installed = Directory.CreateDirectory(Path.Combine(_place.Path, "program")).FullName;
        foreach (var file in Directory.GetFiles(built))
        {
            File.Copy(file, Path.Combine(installed, Path.GetFileName(file)));
        }

        var node = Directory.CreateDirectory(Path.Combine(installed, "time-machine-node")).FullName;
        Directory.CreateSymbolicLink(Path.Combine(node, "portable"), AppContext.BaseDirectory);
        Directory.CreateSymbolicLink(Path.Combine(installed, "runtimes"), Path.Combine(built, "runtimes"));
        return Path.Combine(installed, Name + ".dll");
    }
}
