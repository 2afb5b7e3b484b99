namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>Creates 1,000 single jobs a second, each due 20 s later, or after a third of a short run. It measures
/// from the first trigger to the last, and the creates continue for all of that time.</summary>
internal static class SteadyWorkload
{
    private const string Route = "due";
    private const int PerSecond = 1_000;
    private const int UsualSeconds = 600;
    private const int AheadMsMax = 20_000;
    private const int ClientCount = 256;

    public static async Task RunAsync(Target target, WorkloadResult result)
    {
        var seconds = target.Options.SteadySeconds ?? UsualSeconds;
        var aheadMs = Math.Min(AheadMsMax, 1_000 * seconds / 3);
        var (count, sentCount) = (PerSecond * seconds, 0);
        using var recipient = new Recipient(target.Options.Listen, count);
        using var clients = target.Connect(ClientCount);
        await target.PutRouteAsync(Route, recipient.Url);
        var start = TriggerWorkloads.WaitForStartAsync(result, JobText.NowMs + aheadMs);
        var creating = Loops.OpenAsync(clients, TimeSpan.FromSeconds(seconds, aheadMs), PerSecond, CreateAsync);
        await start;
        var before = await NodeCosts.ReadAsync(target);
        var creates = await creating;
        await TriggerWorkloads.FinishAsync(result, recipient);
        result.Add("length, s", seconds);
        result.AddTimes(recipient.Lateness);
        result.Add("latest job, ms", recipient.Lateness.MsAt(100));
        result.Add("p99 of creates, ms", creates.Served.MsAt(99));
        result.AddCosts((await NodeCosts.ReadAsync(target)).Since(before), count);
        result.ExpectNone(creates.FailedCount + creates.RefusedCount + creates.UnsentCount, "requests were not served");

        // The last jobs would be due during the next workload, so they are stored for another day.
        ValueTask<int> CreateAsync(RawConnection client)
        {
            var number = Interlocked.Increment(ref sentCount);
            var job = number <= count ? JobText.Of(Route, JobText.NowMs + aheadMs, number) : JobText.Later();
            return client.SendAsync(Target.Create, job);
        }
    }
}
