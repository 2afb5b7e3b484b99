using System.IO;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>Runs the loads of one <see cref="RowFetch"/> in the background. <paramref name="ended"/> is then called on
/// the node's thread, with the error of a load or null.</summary>
internal sealed class RowLoads(RowFetch fetch, IBackground background, Action<RowFetch, Exception?> ended)
{
    /// <summary>One fetch uses at most this many threads, so that other vnodes get their reads too.</summary>
    private const int PartsMax = 8;

    private int _endedCount;
    private Exception? _failure;

    private int PartCount => Math.Min(PartsMax, fetch.Loads.Count);

    public void Begin()
    {
        for (var i = 0; i < PartCount; i++)
        {
            var part = i;
            background.Fetch(fetch.Group, fetch.Priority, () => Run(part));
        }
    }

    /// <summary>Runs in the background. Neighbouring loads often share a block, so they stay in one part.</summary>
    private void Run(int part)
    {
        Exception? failure = null;
        try
        {
            for (var i = part * fetch.Loads.Count / PartCount; i < (part + 1) * fetch.Loads.Count / PartCount; i++)
            {
                fetch.Loads[i]();
            }
        }
        catch (Exception error) when (error is IOException or RowsDamagedException)
        {
            failure = error;
        }

        background.Post(() => EndPart(failure));
    }

    private void EndPart(Exception? failure)
    {
        _failure ??= failure;
        if (++_endedCount == PartCount)
        {
            ended(fetch, _failure);
        }
    }
}
