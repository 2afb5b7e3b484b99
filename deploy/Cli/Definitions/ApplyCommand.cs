using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

internal static class ApplyCommand
{
    private const string Description = """
        Make routes and schedules equal to a YAML or JSON file

          databases:
            shop:
              routes:
                hook: {webhook_url: "https://shop.example/hook"}
              schedules:
                reports:
                  daily: {cron: "30 9 * * MON-FRI", time_zone: Europe/Berlin, route: hook}

        The fields are those of the REST interface. Absent fields get their defaults, but credentials and a pause
        are kept. The file may also be the JSON or CSV output of get or list, for routes, schedules or databases.
        In credentials and in webhook_url, ${NAME} stands for a variable of the environment.
        """;

    public static Command Create(Session session)
    {
        var (path, encoding) = (TextFile.PathArgument(), TextFile.EncodingOption());
        var (run, problems) = (new ApplyRun(session), new Problems(session));
        return session.Command(
            "apply",
            Description,
            [path, .. run.Options, encoding],
            () => run.RunAsync(Input.Wait(session, Read), problems, skipsErrors: false));

        DefinitionSet Read()
        {
            using var file = new TextFile(session, session.Get(path), encoding);
            return new DefinitionFile(file, problems, new DefinitionBudget(session.Terminal.MemoryBytes)).Read();
        }
    }
}
