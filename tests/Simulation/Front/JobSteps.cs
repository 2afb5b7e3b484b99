using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Front;

/// <summary>Creates and changes jobs: alone, in batches and in gatherings.</summary>
internal sealed class JobSteps(Tenant tenant)
{
    /// <summary>Above this number, a tenant creates few jobs, so that a comparison stays quick.</summary>
    private const int WaitingMax = 150;
    private bool _hasLiftedLimit;

    /// <summary>Counts the jobs whose create succeeded only in a repeat, after the tenant had lifted its limit.
    /// </summary>
    public int AddedWithoutLimitCount { get; private set; }

    public Task CreateBatchAsync() => CreateBatchAsync(tenant.Waiting.Count < WaitingMax ? 30 : 3);

    public async Task CreateBatchAsync(int count)
    {
        var jobs = Enumerable.Range(0, count).Select(_ => tenant.DrawJob()).ToList();
        var reply = await tenant.AnyNode.Jobs(tenant.Orders).CreateManyAsync([.. jobs], tenant.NewOptions());
        tenant.Trace($"sends a batch from {jobs[0].Id}: {reply.Error?.Code}");
        foreach (var (job, result) in jobs.Zip(reply.IsOk ? reply.Jobs : []))
        {
            await NoteCreateAsync(job, result, tenant.NewOptions());
        }
    }

    /// <summary>Sends a batch that takes effect, while all responses are lost for longer than its rounds last.
    /// </summary>
    public async Task CreateUnansweredAsync()
    {
        tenant.Cluster.Doors.ForEach(static door => door.LosesResponses = true);
        var batch = CreateBatchAsync(30);
        await tenant.Cluster.PauseAsync(20_000, 40_000);
        tenant.Cluster.Doors.ForEach(static door => door.LosesResponses = false);
        await batch;
    }

    /// <summary>Sends more calls at once than the intake may queue.</summary>
    public async Task GatherAsync()
    {
        var cancels = tenant.Waiting.Keys.Where(_ => tenant.Draws.Chance(1, 4))
            .Select(id => new JobCall(null, id, tenant.NewOptions()));
        var creates = Enumerable.Range(0, tenant.Waiting.Count < WaitingMax ? tenant.Draws.Index(70) : 0)
            .Select(_ => new JobCall(tenant.DrawJob(), null, tenant.NewOptions()));
        List<JobCall> calls = [.. cancels, .. creates];
        var replies = await Task.WhenAll(tenant.AnyNode.Jobs(tenant.Orders).BeginEach(calls));
        foreach (var ((job, id, options), reply) in calls.Zip(replies))
        {
            await (job is null ? NoteCancelAsync(id!, reply, options!) : NoteCreateAsync(job, reply, options!));
        }
    }

    /// <summary>Moves a job, edits it, cancels it, and tries to edit it again.</summary>
    public async Task ChangeAsync()
    {
        if (tenant.Waiting.Count == 0)
        {
            return;
        }

        var id = tenant.Waiting.Keys.ElementAt(tenant.Draws.Index(tenant.Waiting.Count));
        await MoveAsync(id);
        await EditAsync(id);
        if (tenant.Draws.Chance(1, 2))
        {
            var options = tenant.NewOptions();
            await NoteCancelAsync(id, await tenant.AnyNode.Jobs(tenant.Orders).DeleteAsync(id, options), options);
            await EditAsync(id);
        }
    }

    /// <summary>An idle cluster refuses no request, whatever it has been through.</summary>
    public async Task CreateAloneAsync()
    {
        foreach (var door in tenant.Cluster.Doors)
        {
            var job = tenant.DrawJob() with { Tags = null, Lane = null };
            var options = tenant.NewOptions();
            var reply = await door.Grains.Jobs(tenant.Orders).CreateAsync(job, options);
            tenant.Require(reply.Error?.Code != ErrorCodes.Overloaded, "refused-in-calm", $"{job.Id} is refused");
            await NoteCreateAsync(job, reply, options);
        }
    }

    private async Task MoveAsync(string id)
    {
        var move = new JobMove { TriggerTimeMs = tenant.DrawTimeMs() };
        var options = tenant.NewOptions();
        if (await tenant.TryAsync(node => node.Jobs(tenant.Orders).MoveAsync(id, move, options)) is { } reply)
        {
            tenant.Expect(reply);
            tenant.Waiting[id] = tenant.Waiting[id] with { TriggerTimeMs = move.TriggerTimeMs };
        }
    }

    private async Task EditAsync(string id)
    {
        var job = tenant.DrawJob(id);
        var options = tenant.NewOptions() with { IfWaiting = true };
        if (await tenant.TryAsync(node => node.Jobs(tenant.Orders).PutAsync(job, options)) is not { } reply)
        {
            return;
        }

        var isWaiting = tenant.Waiting.ContainsKey(id);
        tenant.Require(reply.IsOk == isWaiting, "front-edit", $"the edit of {id} ends with '{reply.Error?.Code}'");
        if (isWaiting)
        {
            tenant.Waiting[id] = job;
        }
    }

    private async Task NoteCreateAsync(JobSpec job, JobReply first, RequestOptions options)
    {
        var reply = await tenant.SettleAsync(first, node => node.Jobs(tenant.Orders).CreateAsync(job, options));
        tenant.Trace($"creates {job.Id}: {first.Error?.Code}, then {reply?.Error?.Code}");
        while (Tenant.IsUnknown(first) && reply!.Error?.Code == ErrorCodes.DatabaseJobsFull)
        {
            // The first request may still take effect, so only a success settles it.
            await new RecordSteps(tenant).PutLimitAsync(jobsMax: null);
            _hasLiftedLimit = true;
            reply = await tenant.InsistAsync(node => node.Jobs(tenant.Orders).CreateAsync(job, options));
        }

        if (reply is null || reply.Error?.Code == ErrorCodes.DatabaseJobsFull)
        {
            return;
        }

        if (!Tenant.IsUnknown(first) || reply.Error?.Code != ErrorCodes.JobExists)
        {
            tenant.Expect(reply);
        }

        tenant.Cluster.World.Count(NodeCounters.Jobs);
        tenant.Waiting.Add(job.Id!, job);
        AddedWithoutLimitCount += _hasLiftedLimit && !first.IsOk ? 1 : 0;
    }

    private async Task NoteCancelAsync(string id, JobReply first, RequestOptions options)
    {
        var reply = await tenant.SettleAsync(first, node => node.Jobs(tenant.Orders).DeleteAsync(id, options));
        tenant.Trace($"cancels {id}: {first.Error?.Code}, then {reply?.Error?.Code}");
        if (reply is not null)
        {
            tenant.Expect(reply);
            tenant.Waiting.Remove(id);
        }
    }
}
