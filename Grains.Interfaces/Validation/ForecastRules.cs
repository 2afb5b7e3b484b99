namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the window of a forecast, and knows its defaults.</summary>
public static class ForecastRules
{
    /// <summary>The shortest window, in ms.</summary>
    public const long WindowMsMin = 1_000;

    /// <summary>The longest window and the widest step, in ms: 7 days.</summary>
    public const long WindowMsMax = 7 * DayMs;

    private const long DayMs = 86_400_000;
    private const int UsualSteps = 96;

    /// <summary>Returns the error if a forecast's window or route is invalid; otherwise null.</summary>
    public static ErrorReply? Check(ForecastSpec? spec) => spec switch
    {
        null => InvalidField.Because("forecast", "is required"),
        { WindowMs: < WindowMsMin or > WindowMsMax } => InvalidField.NotWithin("window_ms", WindowMsMin, WindowMsMax),
        { StepMs: < 1 or > WindowMsMax } => InvalidField.NotWithin("step_ms", 1, WindowMsMax),
        _ when (WindowMsOf(spec) - 1) / StepMsOf(spec) >= Limits.HistogramStepsMax =>
            InvalidField.Because("step_ms", "must divide the window into at most 1,440 steps", "1440"),
        { Route: { } route } => NameRules.Check("route", route),
        _ => null,
    };

    /// <summary>Returns the length of the window, or its default.</summary>
    public static long WindowMsOf(ForecastSpec spec) => spec.WindowMs ?? DayMs;

    /// <summary>Returns the width of a step, or its default.</summary>
    public static long StepMsOf(ForecastSpec spec) => spec.StepMs ?? ((WindowMsOf(spec) - 1) / UsualSteps) + 1;
}
