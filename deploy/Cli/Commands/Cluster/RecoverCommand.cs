namespace TimeMachine.Cli.Commands;

/// <summary>Shows what the recovery from a lost majority may lose, and carries it out if that is confirmed.</summary>
internal sealed class RecoverCommand(Session session)
{
    private readonly Option<string> _confirm = new("--confirm")
    {
        Description = "Carries out the report that printed this code, unless the report has changed",
        HelpName = "code",
    };

    public static Command Create(Session session)
    {
        var command = new RecoverCommand(session);
        return session.Command(
            "recover",
            "Restart the vnodes that have lost their majority. It first shows what may be lost",
            [command._confirm],
            command.RunAsync);
    }

    private async Task<int> RunAsync()
    {
        if (session.Get(_confirm) is { } given)
        {
            return await ConfirmAsync(given, showsGroups: true);
        }

        var report = await SendAsync("{}");
        if (!report.TryGetProperty("confirmation", out var code))
        {
            session.Output.WriteResult("Every vnode and the system group can elect a leader.", report);
            return ExitStatus.Done;
        }

        await ShowGroupsAsync(report);
        var confirm = ShellCommand.Of($"tm cluster recover --confirm {code}");
        session.Output.WriteResult($"Nothing was changed yet. To do it: {confirm}", report);
        if (TextsOf(report, "absent_nodes") is { Count: > 0 } absent)
        {
            session.Note($"These nodes do not run: {string.Join(", ", absent)}. If their disks still exist, start them "
                + "instead: that loses nothing. Otherwise make sure that they are stopped.");
        }

        return IsConfirmed() ? await ConfirmAsync($"{code}", showsGroups: false) : ExitStatus.Refused;
    }

    private bool IsConfirmed()
    {
        if (!session.Terminal.IsInteractive || !session.Output.IsTable)
        {
            return false;
        }

        session.Note("This cannot be undone. Type 'recover' to do it now:");
        return Input.ReadLine(session)?.Trim() == "recover";
    }

    private async Task<int> ConfirmAsync(string code, bool showsGroups)
    {
        var report = await SendAsync($$"""{"confirmation":{{Values.Quoted(code)}}}""");
        if (showsGroups)
        {
            await ShowGroupsAsync(report);
        }

        session.Output.WriteResult("Recovered. 'tm cluster wait' waits until all replicas are rebuilt.", report);
        return ExitStatus.Done;
    }

    private async Task ShowGroupsAsync(JsonElement report)
    {
        if (session.Output.IsTable)
        {
            await session.Output.WriteListAsync(
                report.GetProperty("groups"), "vnode", "node", "survivor", "complete_at", "kept_count");
            TextsOf(report, "risks").ForEach(risk => session.Output.WriteResult(risk, report));
        }
    }

    private Task<JsonElement> SendAsync(string body) =>
        session.SendAsync(new(HttpMethod.Post, "/cluster/recover", body));

    private static List<string> TextsOf(JsonElement report, string name) =>
        [.. report.GetProperty(name).EnumerateArray().Select(static text => $"{text}")];
}
