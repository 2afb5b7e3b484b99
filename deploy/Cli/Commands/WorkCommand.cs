using TimeMachine.Cli.Local;

namespace TimeMachine.Cli.Commands;

internal static class WorkCommand
{
    private const string Description = """
        Run a command for each due job of a pull route, until you press Ctrl+C

          tm route set shop reports --pull
          tm work shop reports --slots 4 -- ./build-report --fast

        The command gets the job's meta on its standard input, and its names in the variables TM_JOB_ID,
        TM_JOB_COLLECTION, TM_JOB_ATTEMPT and others. No shell reads the command line.
        Exit status 0 means done, and 65 that the job can never succeed. Any other status fails the attempt, and the
        job keeps the end of the standard error. A job that is cancelled or times out gets SIGTERM.
        """;

    public static Command Create(Session session)
    {
        var database = new Symbols(session).Database;
        var route = new Argument<string>("route") { Description = "The pull route, such as reports" };
        var program = new Argument<string[]>("command")
        {
            Description = "The program and its arguments, after --",
            Arity = ArgumentArity.OneOrMore,
        };
        var slots = Values.Count("--slots", "How many commands run at once", 1, 1, 1_000);
        var name = new Option<string>("--name")
        {
            Description = "The name under which operators see the worker. Default: the machine and the process id",
            HelpName = "text",
        };
        var stopWithin = new Option<TimeSpan?>("--stop-within")
        {
            Description = "How long running commands may continue after Ctrl+C or SIGTERM. Default: 20s",
            HelpName = "duration",
            CustomParser = Values.Parser(static text => (TimeSpan?)Values.DurationOf(text)),
        };
        return session.Command("work", Description, [database, route, program, slots, name, stopWithin], async () =>
        {
            var usual = new WorkerOptions();
            var options = usual with
            {
                Slots = session.Get(slots),
                Name = session.Get(name) ?? usual.Name,
                StopWithin = session.Get(stopWithin) ?? usual.StopWithin,
                OnError = (text, _) => session.Note(text),
            };
            var command = new JobProgram(session.Get(program), session.Terminal.Error);
            await session.Client.SendAsync(new RestRequest(HttpMethod.Get, "/livez"), session.Token);
            session.Note($"Waiting for the jobs of {session.Get(database)}/{session.Get(route)} as {options.Name}.");
            await session.Client.Worker(session.Get(route), options, session.Get(database))
                .RunAsync(command.RunAsync, session.Token);
            return ExitStatus.Done;
        });
    }
}
