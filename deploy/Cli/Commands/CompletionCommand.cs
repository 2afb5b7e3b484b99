namespace TimeMachine.Cli.Commands;

internal static class CompletionCommand
{
    public static Command Create(Session session)
    {
        var shell = new Argument<string>("shell").AcceptOnlyFromAmong("bash", "zsh", "fish", "pwsh");
        return session.Command(
            "completion",
            """
            Print a script that completes commands with the Tab key

              bash, zsh:  source <(tm completion bash)
              fish:       tm completion fish | source
              PowerShell: tm completion pwsh | Out-String | Invoke-Expression
            """,
            [shell],
            async () =>
            {
                var assembly = typeof(CompletionCommand).Assembly;
                using var script = new StreamReader(assembly.GetManifestResourceStream("tm." + session.Get(shell))!);
                await session.Terminal.Out.WriteAsync(await script.ReadToEndAsync(session.Token));
                return ExitStatus.Done;
            });
    }
}
