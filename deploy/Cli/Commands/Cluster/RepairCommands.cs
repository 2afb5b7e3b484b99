using TimeMachine.Silo.Hosting;

namespace TimeMachine.Cli.Commands;

internal static class RepairCommands
{
    public static Command Create(Session session, Option<string> config)
    {
        var lastCopies = new Option<string[]>("--last-copy")
        {
            Description = "Also repair this vnode, or 'system', although other nodes have replicas of it. "
                + "Use it only if none of them is intact",
            HelpName = "vnode",
        };
        return session.OfflineCommand(
            "repair",
            "Rebuild the damaged vnodes of a stopped node from all that can still be read. The old files are kept",
            [config, lastCopies],
            async directory =>
            {
                if (session.Given.Urls.Count > 0)
                {
                    throw new FormatException("A repair works on the files of a node, so it takes no --url.");
                }

                var repair = new NodeRepairCommand(session.Get(lastCopies) ?? [], session.Terminal.Out);
                var file = session.Get(config);
                if (directory is null)
                {
                    return repair.Run(file is null ? [] : ["--config", file]);
                }

                return file is null
                    ? await RepairLocalAsync(repair, directory, session.Token)
                    : throw new FormatException("--local cannot be combined with --config.");
            });
    }

    private static async Task<int> RepairLocalAsync(NodeRepairCommand repair, string path, CancellationToken token)
    {
        var directory = new LocalDirectory(Path.GetFullPath(path));
        using var reservation = await DirectoryReservation.TakeAsync(directory, token);
        var settings = reservation.ReadSettings();

        // The settings of a node must have a key. The repair opens no port, so this key is unused.
        LocalSettings.AddKey(settings, "repair", Guid.NewGuid().ToString());
        return repair.RunLocal(settings);
    }
}
