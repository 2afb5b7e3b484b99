namespace TimeMachine.Cli.Shell;

internal static class ExitStatus
{
    public const int Done = 0;
    public const int Refused = 1;
    public const int Usage = 2;

    /// <summary>No node could handle the request. Nothing was changed, and the command may succeed later.</summary>
    public const int Unavailable = 3;

    /// <summary>The change may or may not have taken effect.</summary>
    public const int Unknown = 4;

    public const int Interrupted = 130;

    public static int Of(RequestError error) =>
        error.MayHaveTakenEffect ? Unknown : error.IsTransient ? Unavailable : Refused;
}
