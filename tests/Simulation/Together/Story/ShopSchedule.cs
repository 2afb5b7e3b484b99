using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Together;

/// <summary>The schedule of a shop. Its jobs are in the shop's collection, so the other operations reach them too.
/// </summary>
internal sealed class ShopSchedule
{
    /// <summary>The prefix ends with the first digit of the job's year.</summary>
    public const string IdPrefix = "{report}@2";

    private readonly Shop _shop;

    public ShopSchedule(Shop shop)
    {
        _shop = shop;
        var draws = shop.Draws;
        var overlap = draws.Chance(1, 2) ? ScheduleOverlap.Allow : (ScheduleOverlap)draws.Between(1, 2);
        var alert = draws.Chance(1, 2) ? new ScheduleAlert { AfterMs = 5_000, Route = ShopRoute.NoticesId } : null;
        List<JobOption> marks = [JobOption.Schedule];
        marks.AddRange(overlap == ScheduleOverlap.Allow ? [] : [JobOption.Overlap]);
        marks.AddRange(alert is null ? [] : [JobOption.Alert]);
        Work = shop.Works.Register(shop.Works.Draw("report", lane: null) with
        {
            // A run has few schedules, so their rare behaviours need higher probabilities.
            IsReleased = draws.Chance(1, 2),
            IsPostponed = draws.Chance(1, 2),
            SchedulesItself = false,
            Marks = marks,
        });
        Spec = new ScheduleSpec
        {
            Id = "report",
            Timing = new ScheduleTiming { EveryMs = 1_000 * draws.Between(2, 5), AnchorMs = SimClock.EpochMs },
            Route = Work.Spec.Route,
            Meta = Work.Spec.Meta,
            Mode = Work.Spec.Mode,
            ExpireAfterMs = Work.Spec.ExpireAfterMs,
            Tags = Work.Spec.Tags,
            Overlap = overlap,
            Alert = alert,
            KeepLast = 1_000,
        };
    }

    public ScheduleSpec Spec { get; }

    public Work Work { get; }

    /// <summary>The times before its creation, in its pauses, and in which its jobs may have been deleted.</summary>
    public List<Period> Idle { get; } = [];

    /// <summary>When each overdue state that a read has shown began.</summary>
    public HashSet<long> OverdueSinceMs { get; } = [];

    /// <summary>Enters a job that the schedule has created into the ledger.</summary>
    public void Adopt(Job job)
    {
        if (job.NominalTimeMs is null || _shop.Ledger.Current.ContainsKey(job.Id))
        {
            return;
        }

        // Only without a rule for overlaps does the schedule itself promise a job at its time.
        var promisedUs = Spec.Overlap == ScheduleOverlap.Allow ? 0 : _shop.Timeline.LastUsOf(job.CreatedAtMs);
        var isMoved = job.TriggerTimeMs != job.NominalTimeMs;
        var request = new Period(0, isMoved ? _shop.NowUs : promisedUs);
        var position = new Position(job.TriggerTimeMs, _shop.NextRequest());
        _shop.Ledger.Add(new Promise(job.Id, job.Version, Work, position, request)
        {
            // A bulk cancel may have reached the job before any list.
            IsCancelled = job.State == JobStatus.Cancelled || job.IsStopped,
        });
    }
}
