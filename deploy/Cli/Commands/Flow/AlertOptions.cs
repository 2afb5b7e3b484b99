namespace TimeMachine.Cli.Commands;

/// <summary>The options that give a schedule an alert.</summary>
internal static class AlertOptions
{
    public const string RecoveryField = "alert.on_recovery";

    public static Field[] Create() =>
    [
        Field.Duration("--alert-after", "alert.after_ms", "Sends an alert if a due job has not succeeded in this time"),
        Field.Text("--alert-route", "alert.route", "id", "The route that gets the alert"),
        Field.Switch("--alert-on-recovery", RecoveryField, "Whether that route is also told when the alert has ended"),
    ];
}
