using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Cli.Commands;

internal static class NodeCommands
{
    public static Command Create(Session session)
    {
        var log = new Argument<string>("directory") { Description = "The node's log directory, such as node1/raft" };
        var data = new Option<string>("--data")
        {
            Description = "The node's data directory. The default is 'data' beside the log directory",
            HelpName = "directory",
        };
        var config = new Option<string>("--config") { Description = "The node's settings file", HelpName = "file" };
        Command[] commands =
        [
            .. MaintenanceCommands.Create(session),
            session.Command(
                "inspect",
                "Print the segments and groups of a node's log",
                [log],
                () => Task.FromResult(LogCommands.Inspect(session.Get(log), session.Terminal.Out))),
            session.Command(
                "verify",
                "Check a node's log and job stores. The exit status is 1 if something is damaged",
                [log, data],
                () => Task.FromResult(VerifyCommand.Run(session.Get(log), session.Get(data), session.Terminal.Out))),
            RepairCommands.Create(session, config),
            session.Command(
                "encryption-key",
                "Print the keys that decrypt the credentials of routes. A restore into a new cluster needs them",
                [config],
                () => RouteKeyCommand.RunAsync(Settings(), session.Terminal.Out, session.Terminal.Error)),
            session.Command(
                "first-key",
                "Print the API key that a node without a key in its settings has made",
                [config],
                () => Own().PrintFirstKeyAsync()),
            session.Command(
                "ready",
                "Ask the node at the address in its settings. The exit status is 0 only if it is ready",
                [config],
                () => Own().ProbeAsync()),
        ];
        return Symbols.Group("node", "Prepare the stop of a node, or check and repair one on this machine", commands);

        string[] Settings() => session.Get(config) is { } file ? ["--config", file] : [];

        OwnNodeCommands Own() => new(Settings(), session.Terminal.Out, session.Terminal.Error);
    }
}
