using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A node that can see whether the process of a worker runs, stands still or has ended.</summary>
public sealed class WorkerProcessTests
{
    private const ulong Process = 0x0102030405060708;
    private static readonly WorkNote Note = new("w") { Process = Process };
    private readonly Processes _processes = new();

    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce, JobState.Retrying)]
    [InlineData(DeliveryMode.AtMostOnce, JobState.Unknown)]
    public void The_lease_of_a_process_that_has_ended_lapses_at_once(DeliveryMode mode, JobState expected)
    {
        var (pull, _) = Begin(mode, leaseMs: 600_000);

        _processes.Reading = new(HasEnded: true, RunMs: 0);
        pull.World.Run(200);

        Assert.Equal(expected, pull.State());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(33)]
    [InlineData(66)]
    public void The_process_of_a_short_job_is_never_read(int phaseMs)
    {
        var pull = new PullWorld(processes: _processes);
        pull.World.Run(phaseMs);
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));
        Assert.True(pull.Extend(job, Note).IsOk);

        pull.World.Run(60);

        Assert.True(pull.Finish(job).IsOk);
        Assert.Equal(0, _processes.ReadCount);
    }

    [Fact]
    public void The_next_leader_knows_the_process_and_counts_no_failure()
    {
        var (pull, _) = Begin(leaseMs: 600_000);

        pull.Isolate(pull.First);
        pull.World.RunUntil(() => pull.Leader != pull.First);
        _processes.Reading = new(HasEnded: true, RunMs: 0);

        Assert.Equal(2, Assert.Single(pull.Pull(pull.Third, waitMs: 3_000)).Attempt);
    }

    [Fact]
    public void Another_process_with_the_same_name_proves_nothing()
    {
        var pull = new PullWorld(processes: _processes);
        pull.CreateDue();
        Assert.True(pull.Extend(pull.PullOne(pull.Front), Note with { Process = Process + 1 }).IsOk);

        _processes.Reading = new(HasEnded: true, RunMs: 0);
        pull.World.Run(2_000);

        Assert.Equal(JobState.Claimed, pull.State());
    }

    [Fact]
    public void A_process_that_stands_still_keeps_its_lease_until_the_timeout()
    {
        var (pull, job) = Begin(timeoutMs: 12_000);

        pull.World.Run(10_000);
        var atBreakpoint = Assert.IsType<LeaseView>(pull.Extend(job).Body).Status;
        pull.World.Run(3_500);

        Assert.Equal((LeaseStatus.Held, JobState.Retrying), (atBreakpoint, pull.State()));
    }

    [Fact]
    public void A_lease_that_a_running_process_no_longer_renews_lapses()
    {
        var (pull, _) = Begin();

        for (var second = 1; second <= 5; second++)
        {
            pull.World.Run(1_000);
            _processes.Reading = new(HasEnded: false, second * 1_000);
        }

        Assert.Equal(JobState.Retrying, pull.State());
    }

    [Fact]
    public void Each_renewal_counts_from_the_present_time_of_the_process()
    {
        var (pull, job) = Begin();

        _processes.Reading = new(HasEnded: false, RunMs: 60_000);
        Assert.True(pull.Extend(job).IsOk);
        pull.World.Run(5_000);

        Assert.Equal(JobState.Claimed, pull.State());
    }

    [Fact]
    public void A_note_with_a_process_has_its_own_bytes()
    {
        var writer = new ByteWriter();
        var note = Note with { Progress = "1", Sequence = 2 };

        note.Write(writer);
        var reader = new ByteReader(writer.Written);

        Assert.Equal("0177" + "0131" + "8280808008" + "0807060504030201", Convert.ToHexString(writer.Written));
        Assert.Equal(note, WorkNote.Read(ref reader));
    }

    private (PullWorld Pull, PulledJob Job) Begin(
        DeliveryMode mode = DeliveryMode.AtLeastOnce, int leaseMs = 1_000, int timeoutMs = 600_000)
    {
        var pull = new PullWorld(mode, leaseMs, timeoutMs: timeoutMs, processes: _processes);
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));
        Assert.True(pull.Extend(job, Note).IsOk);
        pull.World.Run(200);
        return (pull, job);
    }

    private sealed class Processes : IWorkerProcesses
    {
        public ProcessReading Reading { get; set; }

        public int ReadCount { get; private set; }

        public ProcessReading? Read(ulong process)
        {
            ReadCount++;
            return process == Process ? Reading : null;
        }
    }
}
