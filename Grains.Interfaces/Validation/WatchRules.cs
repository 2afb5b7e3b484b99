namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the watches of workers.</summary>
public static class WatchRules
{
    /// <summary>Returns the error of a watch, or null.</summary>
    public static ErrorReply? Check(WatchSpec? watch)
    {
        if (watch is null)
        {
            return InvalidField.Because("body", "is required");
        }

        if (watch.Routes.IsDefaultOrEmpty || watch.Routes.Length > WatchSpec.RoutesMax)
        {
            var range = $"1 to {WatchSpec.RoutesMax}";
            return InvalidField.Because("routes", $"must have {range} entries", range);
        }

        var asPull = new PullSpec
        {
            WaitMs = watch.WaitMs,
            Worker = watch.Worker,
            WorkerVersion = watch.WorkerVersion,
            Client = watch.Client,
        };
        var ofRoutes = watch.Routes.Select(static id => NameRules.Check("routes", id));
        return ofRoutes.FirstOrDefault(static error => error is not null) ?? WorkerRules.Check(asPull);
    }
}
