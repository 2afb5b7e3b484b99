using System.Globalization;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>A real, small file system on a directory. Only the programs of <see cref="Run"/> see it there.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly string _directory;
    private readonly ChildProcess _holder;

    private SmallDisk(string directory, int mib)
    {
        _directory = Directory.CreateDirectory(directory).FullName;
        var script = "mount -t tmpfs -o size=$1m test \"$0\" && echo mounted && exec tail -f /dev/null";
        _holder = MountNamespace.Run("bash", "-c", script, directory, mib.ToString(CultureInfo.InvariantCulture));
    }

    private string Holder => _holder.Id.ToString(CultureInfo.InvariantCulture);

    public static async Task<SmallDisk> MountAsync(string directory, int mib)
    {
        await MountNamespace.RequireAsync();
        var disk = new SmallDisk(directory, mib);
        await disk._holder.WaitForOutputAsync("mounted");
        return disk;
    }

    /// <summary>Returns the path by which this process reaches a file on the disk.</summary>
    public string PathOf(string name) => $"/proc/{Holder}/root{_directory}/{name}";

    public ChildProcess Run(params string[] command) => new(
        "nsenter",
        ["--target", Holder, "--user", "--mount", "--preserve-credentials", .. command],
        new Dictionary<string, string>());

    /// <summary>Takes all free space, as another program would.</summary>
    public async Task FillAsync()
    {
        using var filler = Run("bash", "-c", "LC_ALL=C cat /dev/zero >> \"$0\"", $"{_directory}/.filler");
        await filler.StatusAsync();
        Assert.Contains("No space left", filler.Output);
    }

    public void Free() => File.Delete(PathOf(".filler"));

    public void Dispose() => _holder.Dispose();
}
