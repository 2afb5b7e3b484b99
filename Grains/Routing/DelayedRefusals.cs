using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>Delays the refusals of an overloaded node. A refusal costs almost half as much CPU as a create. Without the
/// delay, refused clients would send their next requests at once and leave little CPU for the accepted ones.
/// Thread-safe.</summary>
internal sealed class DelayedRefusals(TimeProvider time)
{
    /// <summary>Further requests are refused at once, because each delayed one occupies a connection.</summary>
    public const int CountMax = 2_000;

    /// <summary>Larger requests are refused at once, so that their memory is freed.</summary>
    public const int MetaBytesMax = 4 * 1024;

    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);
    private int _count;

    public async Task<JobAnswer> RefuseAsync(int metaBytes)
    {
        if (Interlocked.Increment(ref _count) <= CountMax && metaBytes <= MetaBytesMax)
        {
            await Task.Delay(Delay, time).ConfigureAwait(false);
        }

        Interlocked.Decrement(ref _count);
        return new JobAnswer(ErrorCode.Overloaded);
    }
}
