namespace TimeMachine.Grains.Interfaces.Validation;

public static partial class JobRules
{
    /// <summary>The deprecated name of <see cref="PageRules.BadCursor"/>.</summary>
    [Obsolete("Use PageRules.BadCursor.")]
    public static ErrorReply BadCursor => PageRules.BadCursor;
}
