using TimeMachine.Cli.Backups;

namespace TimeMachine.Cli.Commands;

internal static class BackupCommands
{
    public static Command Create(Session session)
    {
        var database = new Option<string>("--db") { Description = "Only this database", HelpName = "database" };
        var source = new Argument<string>("file") { Description = "The backup" };
        return Symbols.Group(
            "backup",
            "Back up a running cluster, and restore it",
            CreateBackup(session, database),
            Restore(session, source, database),
            session.Command(
                "resume",
                "Resume the routes that were active in the backup, and that a restore or a repair has paused",
                [source, database],
                () => new RestoreRun(session, new(session.Get(source), session.Get(database))).ResumeAsync()),
            Move(session));
    }

    private static Command Restore(Session session, Argument<string> source, Option<string> database)
    {
        var overdue = new Option<string>("--overdue")
        {
            Description = "Send all overdue jobs, none, or those due after a time such as -2h. Without it, tm asks",
            HelpName = "send|expire|time",
        };
        var fill = new Option<bool>("--fill")
        {
            Description = "Restores only what a recovery or a repair has lost. Unfinished jobs come back in doubt",
        };
        var merge = new Option<bool>("--merge")
        {
            Description = "Restores into a cluster that is in use. Keeps what it has. Missing jobs come back in doubt",
        };
        var replaceRoutes = new Option<bool>("--replace-routes")
        {
            Description = "Rolls existing routes back to the backup, with their addresses and secrets, and pauses them",
        };
        var cancelled = new Option<bool>("--cancelled")
        {
            Description = "Also revives the jobs that this cluster still has as cancelled",
        };
        var stayedPaused = new Option<bool>("--stayed-paused")
        {
            Description = "States that the backup's paused routes have sent nothing since it began. "
                + "Their overdue jobs then do not count as attempted",
        };
        var stayedStopped = new Option<bool>("--stayed-stopped")
        {
            Description = "States that the old nodes have neither run a job nor changed anything since the backup "
                + "began. No job is then in doubt, and schedules treat the times since the backup as missed",
        };
        var ignoreLimits = new Option<bool>("--ignore-limits")
        {
            Description = "Restores everything, even beyond the limits of a database. An empty cluster always does",
        };
        var dryRun = new Symbols(session).DryRun;
        return session.Command(
            "restore",
            "Restore a backup. Existing records stay as they are, and restored routes are paused",
            [
                source, database, fill, overdue, merge, replaceRoutes, cancelled, stayedPaused, stayedStopped,
                ignoreLimits, dryRun,
            ],
            () => session.Get(fill)
                ? new RestoreRun(session, Options()).FillAsync()
                : new RestoreRun(session, Options()).RunAsync());

        RestoreOptions Options() => new(session.Get(source), session.Get(database))
        {
            Overdue = session.Get(overdue),
            MayMerge = session.Get(merge),
            RestoresCancelled = session.Get(cancelled),
            HaveStayedPaused = session.Get(stayedPaused),
            HasStayedStopped = session.Get(stayedStopped),
            ReplacesRoutes = session.Get(replaceRoutes),
            IgnoresLimits = session.Get(ignoreLimits),
            IsDryRun = session.Get(dryRun),
        };
    }

    private static Command Move(Session session)
    {
        var directory = new Argument<string>("directory") { Description = "The directory of the local node" };
        var merge = new Option<bool>("--merge")
        {
            Description = "Moves into a cluster that has databases. Its own records stay as they are",
        };
        return session.OfflineCommand(
            "move",
            "Move the jobs, schedules and routes of a stopped local node to a cluster\n\nThe directory gets the suffix "
                + ".moved. If the command is interrupted, repeat it.",
            [directory, merge],
            local => local is null
                ? new MoveRun(session, session.Get(directory), session.Get(merge)).RunAsync()
                : throw new FormatException("A move takes no --local. Choose the cluster with --url or --profile."));
    }

    private static Command CreateBackup(Session session, Option<string> database)
    {
        var target = new Argument<string>("file")
        {
            Description = "The file to write, or - for the standard output. With --keep, a directory",
        };
        var keep = Values.Count(
            "--keep", "Add a file to the directory, and keep this many backups of this cluster", 0, 1, 10_000);
        keep.DefaultValueFactory = null;
        var unsafeDisk = new Option<bool>("--allow-unsafe-disk")
        {
            Description = "With --keep, accepts a directory that a restart can delete, such as one on a tmpfs",
        };
        return session.Command(
            "create",
            "Write the jobs, routes, keys and limits to a file\n\nThe file is replaced only when the new one is "
                + "complete.\nIf a vnode cannot be read, the rest is saved under a name that ends in .partial, and the "
                + "command fails.\n"
                + "If routes have secrets or headers, also keep the output of 'tm node encryption-key'.",
            [target, database, keep, unsafeDisk],
            () =>
            {
                var run = new BackupRun(session, session.Get(database));
                return session.Get(keep) is > 0 and var count
                    ? run.RotateAsync(session.Get(target), count, session.Get(unsafeDisk))
                    : run.RunAsync(session.Get(target));
            });
    }
}
