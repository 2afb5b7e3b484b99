using System.Diagnostics;

namespace TimeMachine.Cli.Work;

/// <summary>A command and the other processes of its session. They include those whose parent has ended, and those
/// that a program such as <c>timeout</c> has put into another process group.</summary>
internal sealed class ProcessFamily(Process command)
{
    /// <summary>The worker abandons a handler 5 s after its cancellation, so the sum must be well below that.</summary>
    private static readonly TimeSpan KillAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan GoneWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    private readonly int _id = command.Id;

    /// <summary>Sends SIGTERM, and SIGKILL to the processes that are left 3 s later.</summary>
    public async Task StopAsync()
    {
        if (!OperatingSystem.IsWindows() && Send(Signals.Terminate) > 0)
        {
            await WaitForEndAsync(KillAfter);
        }

        if (FindMembers().Count > 0)
        {
            Kill();
            await WaitForEndAsync(GoneWithin);
        }
    }

    public void Kill()
    {
        if (!Executables.HaveOwnSessions)
        {
            command.Kill(entireProcessTree: true);
            return;
        }

        // The signal to the group also reaches a process that starts during the search.
        Signals.Send(-_id, Signals.Kill);
        Send(Signals.Kill);
    }

    private int Send(int signal)
    {
        var members = FindMembers();
        members.ForEach(member => Signals.Send(member, signal));
        return members.Count;
    }

    private async Task WaitForEndAsync(TimeSpan limit)
    {
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < limit && FindMembers().Count > 0)
        {
            await Task.Delay(LookEvery);
        }
    }

    private List<int> FindMembers()
    {
        List<int> members = command.HasExited ? [] : [_id];
        foreach (var directory in Executables.HaveOwnSessions ? Directory.GetDirectories("/proc") : [])
        {
            if (int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var id)
                && id != _id && Signals.SessionOf(id) == _id && IsRunning(directory))
            {
                members.Add(id);
            }
        }

        return members;
    }

    /// <summary>A process that has ended stays listed as a zombie until its parent collects it.</summary>
    private static bool IsRunning(string directory)
    {
        try
        {
            var status = File.ReadAllText(Path.Combine(directory, "stat"));
            return !status.AsSpan(status.LastIndexOf(')') + 1).StartsWith(" Z");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It has ended meanwhile, or cannot be signalled anyway.
            return false;
        }
    }
}
