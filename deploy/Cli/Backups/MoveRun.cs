namespace TimeMachine.Cli.Backups;

/// <summary>Moves the contents of a local node to a cluster.</summary>
/// <remarks>The directory is renamed first, so that no application runs its jobs again. Its name shows how far the move
/// has come, so the command can be repeated after an interruption, but not after its success.</remarks>
internal sealed class MoveRun(Session session, string directory, bool mayMerge)
{
    private readonly string _path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));

    private string Moving => _path + ".moving";

    private string Moved => _path + ".moved";

    private string Backup => Path.Combine(Moving, "move.backup");

    public async Task<int> RunAsync()
    {
        if (Path.Exists(Moved))
        {
            throw new InvalidDataException($"'{Moved}' exists, so this node has been moved already.");
        }

        if (!Directory.Exists(Moving))
        {
            await BeginAsync();
        }

        if (!File.Exists(Backup))
        {
            await BackUpAsync();
        }

        await RestoreAsync();
        Directory.Move(Moving, Moved);
        session.Note($"The node is moved. Set the application's Urls and ApiKey, and start it. Delete '{Moved}' once "
            + "you no longer need it or its encryption.key.");
        return ExitStatus.Done;
    }

    private async Task BeginAsync()
    {
        var node = new LocalDirectory(_path);
        node.CheckUsed();
        if (await RestoreTarget.HasDatabasesAsync(session, await session.PatientClientAsync()) && !mayMerge)
        {
            throw new InvalidDataException(
                $"The cluster at {session.Target.Urls[0]} is not empty. If it is the right one, add --merge. Its own "
                + "routes, schedules and jobs then stay in place of those with the same ids.");
        }

        if (node.HasHolder)
        {
            throw new InvalidDataException("The node is running. Stop the application, so that no job runs twice.");
        }

        Directory.Move(_path, Moving);
    }

    /// <summary>The cluster has nothing yet, so after a failure the application gets its directory back.</summary>
    private async Task BackUpAsync()
    {
        try
        {
            await using var visit = new NodeVisit();
            await visit.OpenAsync(new LocalDirectory(Moving), session.Token);
            using var handler = visit.Access.CreateHandler();
            using var client = new TimeMachineClient(
                new() { Urls = { visit.Access.Url }, ApiKey = visit.Access.Key, Handler = handler });
            var maker = new BackupMaker(new BackupSource(client, database: null), TimeProvider.System);
            if ((await maker.WriteFileAsync(Backup, session.Token)).Gaps is { } gaps)
            {
                var repair = ShellCommand.Of($"tm node repair --local {_path}");
                throw new InvalidDataException($"Nothing was moved, because {gaps} cannot be read. Run: {repair}");
            }
        }
        catch when (!File.Exists(Backup))
        {
            Directory.Move(Moving, _path);
            throw;
        }
    }

    private async Task RestoreAsync()
    {
        try
        {
            var options = new RestoreOptions(Backup, Database: null)
            {
                Overdue = "send",
                MayMerge = true,
                HasStayedStopped = true,
                IgnoresLimits = true,
            };
            await new RestoreRun(session, options).MoveAsync();
        }
        catch
        {
            session.Note($"The move is incomplete, and the node waits in '{Moving}'. Repeat the command.");
            throw;
        }
    }
}
