namespace TimeMachine.Grains.Interfaces;

public static partial class ErrorCodes
{
    /// <summary>The deprecated name of <see cref="MetaDeleted"/>.</summary>
    [Obsolete("Use MetaDeleted.")]
    public const string BodyDropped = MetaDeleted;

    /// <summary>The deprecated name of <see cref="NodeActive"/>.</summary>
    [Obsolete("Use NodeActive.")]
    public const string IncarnationActive = NodeActive;
}
