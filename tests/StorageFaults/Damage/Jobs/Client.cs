using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Timetables;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A request for one job.</summary>
internal sealed record Change(JobRequestKind Kind, TrialJob Job, UnixMs At = default);

/// <summary>Sends requests to a node, and records their responses in the ledger.</summary>
internal sealed class Client(TrialNode node, Ledger ledger, Recipient recipient)
{
    private static readonly RouteKey[] Routes =
        [RouteKey.Of(TrialJob.Database, "a"), RouteKey.Of(TrialJob.Database, "b")];

    /// <summary>The refusals that an intact node gives this client. They have no effect.</summary>
    private static readonly ErrorCode[] Refusals =
    [
        ErrorCode.JobNotFound, ErrorCode.JobExists, ErrorCode.TooLate, ErrorCode.Finished, ErrorCode.MetaDeleted,
    ];

    /// <summary>Defines the routes with these names, or else all.</summary>
    public void PutRoutes(IReadOnlyList<string>? names = null)
    {
        foreach (var key in Routes.Where(key => names?.Contains(key.ToString()) ?? true))
        {
            var route = new Route
            {
                Key = key,
                WebhookUrl = "http://recipient.test/hook",
                BackoffInitialMs = 120_000,
                BackoffMaxMs = 300_000,
            };
            Require(new PutRoute { RequestId = NextRequestId(), Route = route });
        }

        node.Run(100);
    }

    public void ResumeRoutes(IReadOnlyList<string> names)
    {
        foreach (var key in Routes.Where(key => names.Contains(key.ToString())))
        {
            Require(new ResumeRoute { RequestId = NextRequestId(), Key = key });
        }
    }

    /// <summary>Sends requests for different jobs at the same time.</summary>
    public List<JobAnswer> Send(IReadOnlyList<Change> changes)
    {
        var serials = changes.Select(_ => ledger.NextSerial()).ToList();
        var calls = changes.Zip(serials, (change, serial) => (change.Job.Group, (GroupCall)RequestOf(change, serial)));
        var answers = node.Call([.. calls], (index, answer) => Record(changes[index], serials[index], answer));
        Confirm();
        return answers;
    }

    /// <summary>Reads the jobs that have arrived. Once the node has shown a result, it must not forget it.</summary>
    public void Confirm()
    {
        var arrived = recipient.Unconfirmed.Select(pair => (Job: ledger[pair.Key], Key: pair.Value)).ToList();
        var reads = arrived.ConvertAll(static pair => (pair.Job.Group, (GroupCall)new GetJob { Key = pair.Key }));
        var answers = node.Call(reads);
        foreach (var (before, answer) in arrived.Select(static pair => pair.Job).Zip(answers))
        {
            var job = ledger[before.Id];
            if (job.Fate == Fate.Arrived && answer is { IsOk: true, State: JobState.Delivered or JobState.Dead })
            {
                ledger.Put(job.After($"shown as {answer.State}") with { Fate = Fate.Over });
            }

            if (answer.State != JobState.Claimed)
            {
                recipient.Unconfirmed.Remove(job.Id);
            }
        }
    }

    /// <summary>Cancels all jobs of a batch in one vnode, and waits for the end of the operation.</summary>
    public void CancelBatch(GroupId group, int batch)
    {
        var call = new ChangeOperation(new OperationSpec
        {
            Id = (UInt128)ledger.NextSerial(),
            Action = BulkAction.Cancel,
            Filter = new JobFilter { Database = TrialJob.Database, Tags = TagsOf(batch), States = StateSet.Unfinished },
            CreatedAt = node.Wall,
        });
        var answer = node.Call(group, call);
        for (var tries = 0; answer.BodyOf(call) is { IsFinished: false } && tries < 100; tries++)
        {
            node.Run(50);
            answer = node.Call(group, call);
        }

        var fate = answer.BodyOf(call) is { IsFinished: true } ? Fate.Over : Fate.Uncertain;
        var covered = ledger.Jobs.Where(job => job.Group == group && job.Batch == batch && job.Fate == Fate.Pending);
        var happening = $"bulk cancel @{answer.BodyOf(call)?.Start.Index}: {answer.Code}";
        foreach (var job in covered.ToList())
        {
            ledger.Put(job.After(happening) with { Fate = fate });
        }
    }

    public void PutSchedule(string id)
    {
        var start = node.Wall + TrialSchedule.EveryMs;
        var schedule = new TrialSchedule(id, ledger.NextSerial(), start);
        var definition = new ScheduleDefinition
        {
            Timetable = new Timetable
            {
                EveryMs = TrialSchedule.EveryMs,
                Anchor = start,
                Start = start,
                End = ledger.Horizon,
            },
            Content = new JobContent { Route = Routes[0], Meta = TrialJob.MetaOf(schedule.Serial) },
            Missed = MissedPolicy.All,
            MissedWindowMs = 7 * TimeSpan.MillisecondsPerDay,
            KeepLast = ScheduleDefinition.KeepLastMax,
        };
        var answer = ChangeSchedule(id, new PutSchedule { Definition = definition });
        ledger.Schedules.Add(schedule);
        for (var nominal = start; nominal < ledger.Horizon; nominal += TrialSchedule.EveryMs)
        {
            ledger.Put(new TrialJob(TrialSchedule.NameOf(id, nominal), JobKind.Occurrence)
            {
                Fate = answer.IsOk ? Fate.Pending : Fate.Uncertain,
                Serial = schedule.Serial,
                Serials = [schedule.Serial],
                NotBefore = nominal,
                Story = [$"schedule @{answer.Offset}: {answer.Code}"],
            });
        }
    }

    public void DeleteSchedule(TrialSchedule schedule)
    {
        var answer = ChangeSchedule(schedule.Id, new DeleteSchedule());
        ledger.Schedules.Remove(schedule);
        var prefix = OccurrenceId.Of(schedule.Id, "");
        var jobs = ledger.Jobs.Where(job => job.Id.StartsWith(prefix, StringComparison.Ordinal));
        foreach (var job in jobs.Where(static job => job.Fate == Fate.Pending).ToList())
        {
            // A job that is already due may be left to finish.
            var fate = answer.IsOk && job.NotBefore > node.Wall + 1_000 ? Fate.Over : Fate.Uncertain;
            ledger.Put(job.After($"schedule deleted @{answer.Offset}: {answer.Code}") with { Fate = fate });
        }
    }

    public void ResumeSchedule(TrialSchedule schedule) =>
        Require(ChangeSchedule(schedule.Id, new ResumeSchedule()), $"the resume of {schedule.Id}");

    private static void Require(JobAnswer answer, string request)
    {
        if (!answer.IsOk)
        {
            throw new InvariantViolationException($"The node refuses {request}: {answer.Code}.");
        }
    }

    private void Require(SystemCommand command) =>
        Require(node.Call(GroupId.System, new SystemCall(command)), command.Kind.ToString());

    private JobAnswer ChangeSchedule(string id, ScheduleCommand command) => node.Call(
        TrialJob.GroupOf(TrialJob.KeyOf(id)),
        new ChangeSchedule { Key = TrialJob.KeyOf(id), RequestId = NextRequestId(), Command = command });

    private RequestId NextRequestId() => new((UInt128)ledger.NextSerial());

    private static bool IsWrite(JobRequestKind kind) =>
        kind is JobRequestKind.Create or JobRequestKind.Upsert or JobRequestKind.Debounce;

    private static JobTags TagsOf(int batch) => batch == 0 ? default : JobTags.Of([new("batch", $"{batch}")]);

    private static JobRequest RequestOf(Change change, int serial) => new()
    {
        Kind = change.Kind,
        Key = change.Job.Key,
        RequestId = new RequestId((UInt128)serial),
        TriggerTime = change.At == default ? null : change.At,
        Content = !IsWrite(change.Kind) ? JobContent.None : new JobContent
        {
            Route = Routes[change.Job.Id.Length % Routes.Length],
            Meta = TrialJob.MetaOf(serial),
            Tags = TagsOf(change.Job.Batch),
            Lane = change.Job.Kind == JobKind.InLane ? LaneTerms.Default : default,
            Mode = change.Job.Kind == JobKind.AtMostOnce ? DeliveryMode.AtMostOnce : DeliveryMode.RouteDefault,
        },
    };

    private void Record(Change change, int serial, JobAnswer answer)
    {
        var job = (ledger.Find(change.Job.Id) ?? change.Job with { Fate = Fate.Over })
            .After($"{change.Kind} #{serial} @{answer.Offset}: {(answer.IsOk ? "ok" : answer.Code)}");
        if (IsWrite(change.Kind))
        {
            job = job with { Serials = job.Serials.Add(serial), HasLateWrite = answer.Code == ErrorCode.TooLate };
        }

        if (answer.IsOk && job.Fate != Fate.Uncertain)
        {
            job = Apply(job, change, serial, answer);
        }
        else if (!Refusals.Contains(answer.Code))
        {
            job = job with { Fate = Fate.Uncertain };
        }

        ledger.Put(job);
    }

    private static TrialJob Apply(TrialJob job, Change change, int serial, JobAnswer answer) => change.Kind switch
    {
        JobRequestKind.Cancel => job with { Fate = Fate.Over, Predecessor = null, DecidedAt = answer.Offset.Value },
        JobRequestKind.Move => job with { NotBefore = change.At },
        _ => job with
        {
            Fate = Fate.Pending,
            Serial = serial,
            Predecessor = answer.IsSuccessor ? job.Predecessor ?? job.Serial : null,
            NotBefore = answer.TriggerTime,
            IsCreated = change.Kind == JobRequestKind.Create,
            FirstWrittenAt = job.FirstWrittenAt > 0 ? job.FirstWrittenAt : answer.Offset.Value,
            WrittenAt = answer.Offset.Value,
            DecidedAt = answer.Offset.Value,
        },
    };
}
