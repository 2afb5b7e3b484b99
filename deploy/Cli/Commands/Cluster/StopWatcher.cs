namespace TimeMachine.Cli.Commands;

/// <summary>Asks again and again whether a node may be stopped. All its waits share one time limit.</summary>
internal sealed class StopWatcher(Session session, string node, TimeSpan timeout)
{
    private const string PlanConflict = "E030";
    private const int RefusalsMax = 10;
    private static readonly TimeSpan LineEvery = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeProvider Time = TimeProvider.System;
    private readonly long _begun = Time.GetTimestamp();

    private bool IsOver => Time.GetElapsedTime(_begun) >= timeout;

    public static string PathOf(string node, string action) => $"/cluster/nodes/{Uri.EscapeDataString(node)}/{action}";

    /// <summary>Returns the first result that meets the goal, or the last one when the time is over.</summary>
    public async Task<StopStatus> UntilAsync(Func<StopStatus, bool> isReached, bool isQuiet = false)
    {
        for (var printed = Time.GetTimestamp(); ; await Task.Delay(Pause, session.Token))
        {
            string state;
            try
            {
                var check = new StopStatus(await session.SendAsync(new(HttpMethod.Get, PathOf(node, "may-stop"))));
                if (isReached(check) || IsOver)
                {
                    return check;
                }

                state = check.MayStop ? $"{node} leads {Plural.Of(check.Leaders, "group")}" : check.Reason;
            }
            catch (TimeMachineException failure) when (failure.Error.IsTransient && !IsOver)
            {
                state = failure.Message;
            }

            if (!isQuiet && Time.GetElapsedTime(printed) > LineEvery)
            {
                printed = Time.GetTimestamp();
                session.Note("  Waiting: " + state);
            }
        }
    }

    /// <summary>Requests the drain once the node may be stopped. If it still may not when the time is over, the cluster
    /// refuses the drain and gives the reason.</summary>
    public async Task BeginDrainAsync(string body)
    {
        for (var refusalCount = 0; ; refusalCount++)
        {
            var check = await UntilAsync(static now => now.MayStop || now.IsOutageUnavoidable);
            try
            {
                await session.SendAsync(new(HttpMethod.Post, PathOf(node, "drain"), body));
                return;
            }
            catch (TimeMachineException failure)
                when (failure.Error.Code == PlanConflict && check.MayStop && refusalCount < RefusalsMax)
            {
                // The cluster checks again, and any vnode that is changing its leader at that moment fails the check.
                await Task.Delay(Pause, session.Token);
            }
        }
    }
}

/// <summary>The response to the question whether a node may be stopped.</summary>
internal sealed record StopStatus(JsonElement Json)
{
    public bool MayStop => Json.GetProperty("may_stop").GetBoolean();

    public bool IsOutageUnavoidable => Json.GetProperty("outage_unavoidable").GetBoolean();

    public string Reason => Json.GetProperty("reason").GetString()!;

    public bool IsDrained => Json.GetProperty("drained").GetBoolean();

    public int Leaders => Json.GetProperty("leaders").GetInt32();

    public int Memberships => Json.GetProperty("memberships").GetInt32();

    public List<int> EndangeredVNodes =>
        [.. Json.GetProperty("endangered_vnodes").EnumerateArray().Select(static vnode => vnode.GetInt32())];
}
