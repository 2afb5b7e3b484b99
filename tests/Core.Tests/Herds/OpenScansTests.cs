using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Tests.Herds;

public sealed class OpenScansTests
{
    private static readonly JobKey Gone = JobKey.Of("db", "jobs", "gone");
    private static readonly JobKey Spilled = JobKey.Of("db", "jobs", "spilled");
    private static readonly CommandNumber Version = new(7);

    private readonly OpenScans _scans = new();

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void A_change_is_kept_until_all_earlier_scans_have_ended_although_a_later_one_is_open(int first, int second)
    {
        Begin(1);
        Begin(2);
        Change();
        Begin(3);

        End(first);
        var afterFirst = Known(Version);
        End(second);

        Assert.Equal((true, true), afterFirst);
        Assert.Equal((false, false), Known(Version));
    }

    [Fact]
    public void A_repeated_change_is_kept_for_the_later_scan_and_hides_older_versions()
    {
        Begin(1);
        Change();
        Begin(2);
        Change();

        End(1);

        Assert.Equal((true, true), Known(new CommandNumber(6)));
    }

    [Fact]
    public void No_change_is_kept_without_an_open_scan()
    {
        Begin(1);
        Change();

        End(1);
        Change();

        Assert.Equal((false, false), Known(Version));
    }

    [Fact]
    public void A_change_hides_neither_a_newer_version_nor_a_job_that_waits_again()
    {
        Begin(1);
        Change();

        var newer = Known(new CommandNumber(8));
        _scans.OnWaiting(Gone);
        _scans.OnWaiting(Spilled);

        Assert.Equal((false, false), newer);
        Assert.Equal((false, false), Known(Version));
    }

    private void Begin(long id) => _scans.Begin(id, new ScanCursor(default), MonoMs.Never, static _ => { });

    private void End(long id) => _scans.OnAnswer(new ScanAnswer { Id = id });

    private void Change()
    {
        _scans.OnGone(Gone, Version);
        _scans.OnSpilled(Spilled, Version);
    }

    private (bool IsGone, bool IsSpilled) Known(CommandNumber version) =>
        (_scans.IsGone(Gone, version), _scans.IsSpilled(Spilled, version));
}
