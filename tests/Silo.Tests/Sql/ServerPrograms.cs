using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>Runs the programs of PostgreSQL and PgBouncer, which refuse to run as root.</summary>
internal static class ServerPrograms
{
    private const string DebianVersions = "/usr/lib/postgresql";

    /// <summary>Returns the path of a program; null if it is not installed.</summary>
    public static string? Find(string program)
    {
        string[] versions = Directory.Exists(DebianVersions) ? Directory.GetDirectories(DebianVersions) : [];
        return versions.OrderDescending(StringComparer.Ordinal).Select(version => Path.Combine(version, "bin"))
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)).Append("/usr/sbin")
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
    }

    public static ChildProcess Start(string program, params string[] args)
    {
        string[] user = Environment.IsPrivilegedProcess
            ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
            : [];
        return new ChildProcess(
            "bash",
            ["-c", "cd / && exec \"$@\"", "bash", .. user, Find(program)!, .. args],
            new Dictionary<string, string> { ["LC_ALL"] = "C" });
    }

    public static async Task RunAsync(string program, params string[] args)
    {
        using var process = Start(program, args);
        Assert.True(await process.StatusAsync() == 0, process.Output);
    }
}
