namespace TimeMachine.Grains.Interfaces;

public static partial class Limits
{
    /// <summary>The deprecated name of <see cref="PageItemsMax"/>.</summary>
    [Obsolete("Use PageItemsMax.")]
    public const int PageJobsMax = PageItemsMax;

    /// <summary>The deprecated name of <see cref="VNodesMax"/>.</summary>
    [Obsolete("Use VNodesMax.")]
    public const int ShardsMax = VNodesMax;
}
