using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Routing;
using Write = (TimeMachine.Core.Calls.JobRequest Request, TimeMachine.Grains.Interfaces.LaneSpec? Lane);

namespace TimeMachine.Grains.Front;

/// <summary>Keeps the limit of a lane that a job does not name. Thread-safe.</summary>
/// <remarks>A command sets both limits or keeps both. That is enough, because a lane never has both a gap and several
/// slots: a job that names one limit either agrees with the lane, changes its only limit, or contradicts it. A read of
/// the lane tells which. The limits in the request never depend on that read, so a repeat has the same fingerprint.
/// </remarks>
internal sealed class KeptLimits(IVNodes vnodes)
{
    public static bool NeedsRead(LaneSpec? lane) =>
        lane is { KeepsLimits: false } && lane.NamesConcurrency != lane.NamesGap;

    /// <summary>Returns whether the defaults of the limits that are not named would replace a limit.</summary>
    public static bool WouldDrop(LaneSpec given, LaneTerms present) =>
        (present.GapMs > 0 && !given.NamesGap) || (present.Concurrency > 1 && !given.NamesConcurrency);

    /// <summary>Returns the error if the job has contradicted its lane's gap; otherwise null.</summary>
    public static ErrorReply? ErrorOf(in JobAnswer answer) =>
        answer.Body is LaneView { Terms.GapMs: var gapMs } ? HasGap("lane.concurrency", gapMs) : null;

    /// <summary>Returns the refusal of a field that asks for several slots, without naming the lane's gap.</summary>
    public static ErrorReply HasGap(string field, long gapMs) => InvalidField.Because(
        field, $"must be 1 while the lane has a gap of {gapMs} ms. To remove the gap, also set gap_ms to 0");

    /// <inheritdoc cref="IVNodes.AskAllAsync"/>
    public Task<JobAnswer[]> AskAllAsync(List<Write> writes) => writes.Exists(NeedsRead)
        ? ReadAndAskAsync(writes, vnodes.AskAllAsync)
        : vnodes.AskAllAsync(writes.ConvertAll(CallOf));

    /// <summary>Like <see cref="IVNodes.AskEach"/>. A request waits only for the read of its own lane.</summary>
    public IReadOnlyList<Task<JobAnswer>> AskEach(List<Write> writes)
    {
        if (!writes.Exists(NeedsRead))
        {
            return vnodes.AskEach(writes.ConvertAll(CallOf));
        }

        var answers = new Task<JobAnswer>[writes.Count];
        foreach (var lane in writes.Index().GroupBy(static each => LaneOf(each.Item)))
        {
            var all = ReadAndAskAsync([.. lane.Select(static each => each.Item)], SendEachAsync);
            foreach (var (turn, each) in lane.Index())
            {
                answers[each.Index] = AnswerAtAsync(all, turn);
            }
        }

        return answers;
    }

    private static bool NeedsRead(Write write) => NeedsRead(write.Lane);

    private static KeyedCall CallOf(Write write) => write.Request;

    /// <summary>Also groups the other requests for a lane's jobs, such as cancels, so that they keep their order.
    /// </summary>
    private static JobKey LaneOf(Write write)
    {
        var job = write.Request.Key;
        return FlowRules.LaneKeyOf(job.Id) is { } key ? JobKey.Of(job.Database, job.Collection, key) : job;
    }

    private static JobRequest Keeping(JobRequest request) =>
        request with { Content = request.Content with { KeepsLaneLimits = true } };

#pragma warning disable VSTHRD003 // The caller has just started the task.
    private static async Task<JobAnswer> AnswerAtAsync(Task<JobAnswer[]> all, int turn) => (await all)[turn];
#pragma warning restore VSTHRD003

    private Task<JobAnswer[]> SendEachAsync(List<KeyedCall> calls) => Task.WhenAll(vnodes.AskEach(calls));

    private async Task<JobAnswer[]> ReadAndAskAsync(List<Write> writes, Func<List<KeyedCall>, Task<JobAnswer[]>> send)
    {
        var lanes = await ReadAsync(writes.Where(NeedsRead).Select(LaneOf));
        var sent = new List<KeyedCall>(writes.Count);
        var deferred = new List<int>();
        var unsent = new Task<JobAnswer>?[writes.Count];
        foreach (var (item, (request, given)) in writes.Index())
        {
            var lane = lanes.GetValueOrDefault(LaneOf(writes[item]));
            if (lane?.Defers(given) == true)
            {
                deferred.Add(item);
            }
            else if (given is null || lane is null)
            {
                sent.Add(request);
            }
            else if (!lane.Read.IsOk)
            {
                unsent[item] = Task.FromResult(lane.Read);
            }
            else if (lane.Fit(request, given) is { } fitted)
            {
                sent.Add(fitted);
            }
            else
            {
                unsent[item] = RefuseAsync(Keeping(request), lane.Refusal);
            }
        }

        var answers = new Queue<JobAnswer>(sent.Count == 0 ? [] : await send(sent));
        var later = deferred.Count == 0 ? [] : await ReadAndAskAsync(deferred.ConvertAll(item => writes[item]), send);
        foreach (var (item, answer) in deferred.Zip(later))
        {
            unsent[item] = Task.FromResult(answer);
        }

        return await Task.WhenAll(unsent.Select(answer => answer ?? Task.FromResult(answers.Dequeue())));
    }

    private async Task<Dictionary<JobKey, ReadLane>> ReadAsync(IEnumerable<JobKey> lanes)
    {
        List<KeyedCall> reads = [.. lanes.Distinct().Select(static key => new GetLane { Key = key })];
        var answers = reads switch
        {
            [] => [],
            [var only] => [await vnodes.AskAsync(only)],
            _ => await vnodes.AskAllAsync(reads),
        };
        return reads.Zip(answers).ToDictionary(static one => one.First.Key, static one => new ReadLane(one.Second));
    }

    /// <summary>The request may repeat one that succeeded before the lane got its gap, and must then succeed again. So
    /// it is sent where it can write nothing: as a create of an existing job, or for a version that no job has.
    /// </summary>
    private async Task<JobAnswer> RefuseAsync(JobRequest request, JobAnswer refusal)
    {
        var isCreate = request.Kind == JobRequestKind.Create;
        var answer = await vnodes.AskAsync(
            isCreate ? new GetJob { Key = request.Key } : request with { IfMatch = CommandNumber.None });
        if (answer.Code is ErrorCode.JobNotFound or ErrorCode.VersionMismatch)
        {
            return refusal;
        }

        return isCreate && answer.IsOk ? await vnodes.AskAsync(request) : answer;
    }

    /// <summary>A lane as it was read, and the limits that it has after the requests so far.</summary>
    private sealed class ReadLane(JobAnswer read)
    {
        private LaneTerms? _written;
        private bool _isDeferring;

        public JobAnswer Read => read;

        public JobAnswer Refusal => new(ErrorCode.InvalidRequest) { Body = View with { Terms = Terms } };

        private LaneView View => (LaneView)read.Body!;

        private LaneTerms Terms => _written ?? View.Terms;

        /// <summary>Returns whether a request must wait until the lane is read again. A job waits if it relies on an
        /// earlier job to remove a limit, because that job may be refused. All later requests wait too.</summary>
        public bool Defers(LaneSpec? given) => _isDeferring |=
            _written is { } written && NeedsRead(given) && WouldDrop(given!, View.Terms) && !WouldDrop(given!, written);

        /// <returns>Null if the job wants several slots, and does not name the lane's gap.</returns>
        public JobRequest? Fit(JobRequest request, LaneSpec given)
        {
            // Fixed limits hide those of the jobs, and no job can change them.
            if (View.IsFixed || request.Content.KeepsLaneLimits)
            {
                return request;
            }

            if (WouldDrop(given, Terms))
            {
                return given.Concurrency > 1 ? null : Keeping(request);
            }

            // A job that changes nothing must not undo a concurrent change of the other limit.
            var changesNothing = NeedsRead(given) && _written is null && Terms == LaneTerms.Default
                && request.Content.Lane == Terms;
            if (changesNothing)
            {
                return Keeping(request);
            }

            _written = request.Content.Lane;
            return request;
        }
    }
}
