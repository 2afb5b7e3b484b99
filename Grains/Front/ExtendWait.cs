namespace TimeMachine.Grains.Front;

/// <summary>Limits how long an extend waits for the vnodes of its leases.</summary>
internal static class ExtendWait
{
    /// <summary>One vnode without a leader must not delay the results of other leases until they lapse.</summary>
    private static readonly TimeSpan ExtendMax = TimeSpan.FromSeconds(2);

    /// <summary>Jobs begin only after their receipt, so they are late by as much as its results wait.</summary>
    private static readonly TimeSpan ReceiptMax = TimeSpan.FromMilliseconds(250);

    /// <summary>Completes when the extend should return the answers that it has.</summary>
    public static async Task ForAsync(IReadOnlyList<Task> answers, bool isReceipt, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(ExtendMax, time);
        var ended = Task.WhenAny(Task.WhenAll(answers), Task.Delay(Timeout.Infinite, limit.Token));

        // The first answer is awaited in any case, and each short timer costs two wake-ups.
        if (!isReceipt || answers.Count == 1)
        {
            await ended;
            return;
        }

        using var shortLimit = new CancellationTokenSource(ReceiptMax, time);
        await Task.WhenAny(ended, Task.Delay(Timeout.Infinite, shortLimit.Token));
        await Task.WhenAny(ended, Task.WhenAny(answers));
    }
}
