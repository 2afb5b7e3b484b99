namespace TimeMachine.Cli.Commands;

/// <summary>The options that give a schedule an alert.</summary>
internal static class AlertOptions
{
    public static Field[] Create() =>
    [
        Field.Duration("--alert-after", "alert.after_ms", "Sends an alert if a due job has not succeeded in this time"),
        Field.Text("--alert-route", "alert.route", "id", "The route that gets the alert"),
        Field.Switch(
            "--alert-on-recovery", "alert.on_recovery", "Whether that route is also told when the alert has ended"),
    ];
}
